import { once } from 'node:events';
import { isIP } from 'node:net';
import { nameList } from '../../../src/model/values/name-list.ts';
import { UsageError } from '../../terminal/flags.ts';
import { untilStopped } from '../../terminal/stopped.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { countUpTo, onlyFlags, required } from '../arguments.ts';
import { PROBE_FLAGS } from '../flags.ts';
import { PROBE_PORT, probeToken } from './protocol.ts';
import { Probe } from './server.ts';

export async function probe(argv: readonly string[], terminal: Terminal): Promise<0> {
  const values = onlyFlags(argv, PROBE_FLAGS);
  const address = required('address', values.address);
  if (isIP(address) === 0) throw new UsageError(`--address must be an IP address, not ${address}`);
  const port = countUpTo(65_534, 'port', values.port) ?? PROBE_PORT;
  const server = new Probe({
    name: required('node', values.node),
    address,
    port,
    peers: nameList(required('peers', values.peers)),
    token: probeToken(terminal.env['RESTOW_PROBE_TOKEN']),
  });
  try {
    await server.listen();
    terminal.say(`Listening on ${address}, port ${port}`);
    await once(untilStopped(), 'abort');
  } finally {
    await server.close();
  }
  return 0;
}
