import { hostname } from 'node:os';
import { throwUnless } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { NAMESPACE } from '../names.ts';

/** Leases as the API server keeps them, in our own namespace. */

export const LEASES = `/apis/coordination.k8s.io/v1/namespaces/${NAMESPACE}/leases`;
/** This process, among all that may hold one. */
export const SELF = `${hostname()}/${process.pid}`;

export interface LeaseObject {
  readonly metadata: {
    readonly name: string;
    readonly uid?: string;
    readonly resourceVersion?: string;
    readonly annotations?: Record<string, string>;
  };
  readonly spec: {
    readonly holderIdentity?: string;
    readonly leaseDurationSeconds?: number;
    readonly renewTime?: string;
    readonly leaseTransitions?: number;
  };
}

/** @returns undefined when there is none of that name */
export function findLease(kube: Kube, name: string): Promise<LeaseObject | undefined> {
  return kube.get<LeaseObject>(`${LEASES}/${name}`).catch(throwUnless(404));
}

export function createLease(
  kube: Kube,
  name: string,
  spec: LeaseObject['spec'],
  annotations: Record<string, string> = {},
): Promise<LeaseObject> {
  const type = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease' };
  return kube.create(LEASES, { ...type, metadata: { name, annotations }, spec });
}

/** Whether somebody has it, by the clocks of two machines. @param seconds within which it must have been renewed */
export function isHeld(lease: LeaseObject | undefined, seconds: number): boolean {
  const { holderIdentity = '', renewTime = '' } = lease?.spec ?? {};
  return holderIdentity !== '' && Date.now() - Date.parse(renewTime) < seconds * 1000;
}

/** The time of now as Kubernetes has it in a MicroTime, which has six decimals. */
export function microTime(): string {
  return new Date().toISOString().replace('Z', '000Z');
}
