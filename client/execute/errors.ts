import type { Deployment } from 'kubernetes-types/apps/v1';
import { replicasOwner } from '../../src/kubernetes/replicas-owner.ts';
import type { Group } from './plan/group.ts';

/** A group does not get where it should. What is said is all that is known. */
export class Stuck extends Error {
  override name = 'Stuck';
}

/** Somebody sets the replicas of a Deployment again whenever we have made it larger. */
export class Overruled extends Stuck {
  override name = 'Overruled';
  /** Uid of the Deployment. */
  readonly deployment: string | undefined;

  constructor({ title, deployment }: Group, object: Deployment | undefined) {
    const who = object && replicasOwner({ ...object, kind: 'Deployment' }, [])?.title;
    super(`${title}: ${who ?? 'somebody'} sets its replicas again and again`);
    this.deployment = deployment;
  }
}
