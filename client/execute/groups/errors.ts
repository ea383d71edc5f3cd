/**
 * The errors that end a batch. Their class decides whether the run pauses, undoes the batch, or repairs the
 * plan.
 */
import type { Deployment } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import { replicasOwner } from '../../../src/kubernetes/objects/replicas-owner.ts';
import type { Group } from './group.ts';

/** What an error is attributed to. */
export interface Blame {
  readonly group?: Group;
  /** Further groups of the batch that have the same fault. */
  readonly peers?: readonly Group[];
  /** The replacement that did not start. */
  readonly pod?: Pod;
  /** The target node. */
  readonly node?: string | undefined;
  /** Whether the node is the likelier cause. */
  readonly isNodeAtFault?: boolean;
}

/** A group cannot complete its stage. The message gives the known cause. */
export class Stuck extends Error {
  override name = 'Stuck';
  blame: Blame = {};
  /** The failures of other groups that the batch has gone on without. */
  others: readonly Stuck[] = [];

  /** Adds to the blame what it does not say yet. */
  blaming(more: Blame): this {
    this.blame = { ...more, ...this.blame };
    return this;
  }
}

/** A replacement has a healthy node, and does not become Ready there. */
export class CannotStart extends Stuck {
  override name = 'CannotStart';
}

/** The replacement shows no error, so more time may help. */
export class StartTimedOut extends CannotStart {
  override name = 'StartTimedOut';
}

/** Removing the originals would do harm: the batch is undone, whatever its stage. */
export class Unsafe extends Stuck {
  override name = 'Unsafe';
}

/** The cluster changed under the batch: it is undone, and the run continues with a repaired plan. */
export class Conflict extends Unsafe {
  override name = 'Conflict';
}

/** A healthy target cannot take a pod, usually because another pod has taken the room. */
export class TargetFull extends Conflict {
  override name = 'TargetFull';
}

/** The pods of a controller cannot be replaced faithfully, so the rest of the run leaves them alone. */
export class Irreplaceable extends Conflict {
  override name = 'Irreplaceable';
  readonly controller: string;
  /** The message without the group's title. */
  readonly why: string;

  constructor(group: Group, why: string) {
    super(`${group.title}: ${why}`);
    this.why = why;
    this.controller = group.controller.uid;
    this.blame = { group };
  }
}

/** A target is leaving, or its kubelet has refused or stopped a replacement, so the rest of the run avoids it. */
export class Rejected extends Conflict {
  override name = 'Rejected';
}

/** Another controller keeps resetting the replica count of a Deployment that the run has scaled up. */
export class Overruled extends Conflict {
  override name = 'Overruled';
  /** Uid of the Deployment. */
  readonly deployment: string | undefined;

  constructor({ title, deployment }: Group, object: Deployment | undefined) {
    const who = object && replicasOwner({ ...object, kind: 'Deployment' }, [])?.title;
    super(`${title}: ${who ?? 'a controller or user'} keeps resetting its replica count`);
    this.deployment = deployment;
  }
}
