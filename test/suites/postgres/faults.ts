import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../../scripts/dev-server.ts';
import { readExample } from '../../../scripts/examples/read.ts';
import { loadHighs } from '../../../server/highs.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';
import { solve } from '../../../src/solver/solve.ts';
import { SOLVER_VERSION } from '../../../src/solver/version.ts';
import { random } from '../../generate/random.ts';
import { startServeProcess } from '../../unit/server/serve-process.ts';
import { accept, countJobs, faultsOf, type Made } from '../faults/jobs.ts';
import { requestOf } from '../faults/requests.ts';
import { type Instance, PASSWORD } from './instance.ts';

/** Only ends a hang. */
const PATIENCE_MS = 1_200_000;

const send = (url: string, method: string, body: object) =>
  fetch(url, { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });

/** Three `restow serve` processes on one database, and the checks to run on them in order. */
export async function replicaChecks(postgres: Instance, { jobs, kills }: { jobs: number; kills: number }) {
  const log: string[] = [];
  const replicas = await Promise.all(
    [1, 2, 3].map(async () =>
      startServeProcess({
        port: await freePort(),
        state: '',
        flags: ['--threads', '2'],
        env: { RESTOW_DATABASE_URL: postgres.url },
        onLog: (line) => log.push(line),
      }),
    ),
  );
  const urls = replicas.map(({ url }) => url);

  async function survive(): Promise<void> {
    const succeeded = new Set<string>();
    const receiver = createServer(async (request, response) => {
      const event = (await json(request).catch(() => undefined)) as { data: { job: string } } | undefined;
      if (event) succeeded.add(event.data.job);
      response.end();
    });
    await once(receiver.listen(0, '127.0.0.1').unref(), 'listening');
    const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
    assert.ok((await send(`${urls[0]}/v1/subscriptions`, 'POST', { url, types: ['job.succeeded'] })).ok);

    const made: Promise<Made>[] = [];
    const draw = random(1);
    for (let kill = 0; kill < kills; kill++) {
      while (made.length < (jobs * (kill + 1)) / kills) {
        const [number, question] = [made.length, requestOf(made.length, false)];
        made.push(accept(urls[number % 3], question, `job-${number}`).then((id) => ({ id, question })));
      }
      // The victim is the one that accepted the last job, and so is likely to be running a step.
      await made.at(-1);
      await sleep(draw.int(0, 1_500));
      await replicas[(made.length - 1) % 3].crash();
      if (kill === Math.floor((kills - 1) / 2)) await postgres.crash();
    }

    const engine = createEngine(loadHighs);
    const until = Date.now() + PATIENCE_MS;
    const accepted = await Promise.all(made);
    for (const [i, { id, question }] of accepted.entries()) {
      const { plan } = await solve(question.snapshot, question.options, engine, SOLVER_VERSION);
      // The solve has blocked this process, whose connections may have timed out meanwhile.
      await sleep(0);
      assert.deepEqual(await faultsOf(urls[i % 3], id, JSON.stringify(plan), until), [], id);
    }
    assert.equal(await countJobs(urls[0]), jobs);
    while (succeeded.size < jobs && Date.now() < until) await sleep(200);
    assert.deepEqual(succeeded, new Set(accepted.map(({ id }) => id)));
  }

  async function roll(): Promise<void> {
    const { snapshot } = readExample('hand');
    const path = '/v1/deployments/shop';
    await send(`${urls[0]}${path}/snapshot`, 'PUT', snapshot);
    const statuses: (number | string)[] = [];
    const record = (request: Promise<Response>) =>
      request
        .then((response) => response.text().then(() => response.status))
        .catch(String)
        .then((status) => statuses.push(status));
    let ready = urls;
    let isRolling = true;
    const callers = [0, 1].map(async (turn) => {
      for (; isRolling; await sleep(50))
        await record(send(`${ready[turn++ % ready.length]}${path}/snapshot`, 'PUT', snapshot));
    });
    for (const [i, replica] of replicas.entries()) {
      // The first wait outlasts the five seconds for which a lone server drains.
      const headers = { Prefer: `wait=${i === 0 ? 7 : 1}` };
      const waiting = record(fetch(`${replica.url}${path}/plans?state=approved`, { headers }));
      // As in Kubernetes, a replica leaves the load balancer shortly before its signal.
      ready = urls.filter((url) => url !== replica.url);
      await sleep(500);
      await Promise.all([replica.crash('SIGTERM'), waiting]);
      ready = urls;
    }
    isRolling = false;
    await Promise.all(callers);
    assert.deepEqual(new Set(statuses), new Set([200]));
    console.log(`${statuses.length} requests during the rolling restart`);
  }

  return {
    [`${jobs} jobs and their events survive ${kills} kills and a crash of the database`]: survive,
    'a rolling restart loses no request': roll,
    async 'no log has the password'() {
      await Promise.all(replicas.map(({ stop }) => stop()));
      assert.ok(log.some((line) => line.includes('listening')));
      assert.deepEqual(
        log.filter((line) => line.includes(PASSWORD)),
        [],
      );
    },
  };
}
