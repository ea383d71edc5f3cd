import { deploymentClient } from './client.ts';
import { QUICK } from './shop.ts';

let deployments = 0;

/** A deployment with these stored options, whose policy approves plans by itself. */
export async function automatic(snapshot: object, stored: object) {
  const client = deploymentClient(`limits-${deployments++}`);
  await client.upload({ snapshot, options: { ...QUICK, ...stored } });
  await client.ask('PUT', '/approval-policy', { automatic: true, allowRecreate: true });
  const planned = async (options: object, headers = {}) => {
    const path = await client.plan({ options }, headers);
    const { state, plan, job } = await client.ask('GET', path);
    return { state, plan, job, path };
  };
  const decided = async (options: object, headers = {}) => {
    const { path, ...shown } = await planned(options, headers);
    return { ...shown, loosened: (await client.ask('GET', `${path}/review`)).loosened };
  };
  return { ...client, planned, decided };
}
