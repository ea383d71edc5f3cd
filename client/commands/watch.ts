import type { Pod } from 'kubernetes-types/core/v1';
import { sayCluster } from '../cluster/connect.ts';
import { CONNECTION_FLAGS } from '../cluster/flags.ts';
import { Kube } from '../cluster/kube.ts';
import { Mirror } from '../cluster/mirror.ts';
import { listPath } from '../cluster/resources.ts';
import { currentObjects } from '../cluster/watch-cache.ts';
import { Journal } from '../execute/journal/journal.ts';
import { Lease } from '../execute/journal/lease.ts';
import { endOf, headline, reportOf, workloadLine } from '../execute/status/report.ts';
import { Failure } from '../terminal/failure.ts';
import { readFlags } from '../terminal/flags.ts';
import type { Command } from './command.ts';

const ALIVE_MS = 10_000;
/** Debounces updates, because many pods change at once. */
const DEBOUNCE_MS = 500;

export const watch: Command = {
  summary: 'Follow a run until it ends',
  help: `kubectl restow watch [--kubeconfig FILE] [--context NAME]

Prints a line per change. Exit code 0 when the run succeeds or awaits commit, otherwise 1.`,
  flags: CONNECTION_FLAGS,
  async run(argv, terminal) {
    const kube = new Kube(readFlags(argv, CONNECTION_FLAGS).values);
    sayCluster(kube, terminal);
    const stop = new AbortController();
    const printed = new Map<string, string>();
    const print = (title: string, line: string) => {
      if (printed.get(title) !== line) terminal.out(`${line}\n`);
      printed.set(title, line);
    };
    const pods = await podsOf(kube);
    const following = pods.follow(kube, stop.signal);
    let journal: Journal | undefined;
    const show = () => {
      if (journal === undefined) return undefined;
      const report = reportOf(journal, true, [...pods.all]);
      const end = endOf(report, journal.isEnded);
      print('', end?.text ?? headline(report));
      if (end === undefined)
        for (const each of report.workloads ?? []) print(each.workload, workloadLine(each));
      return end;
    };
    let timer: NodeJS.Timeout | undefined;
    pods.onChange(() => {
      timer ??= setTimeout(() => {
        timer = undefined;
        show();
      }, DEBOUNCE_MS);
    });
    const alive = setInterval(async () => {
      if (!(await Lease.isTaken(kube).catch(() => true))) stop.abort();
    }, ALIVE_MS);
    try {
      for await (journal of Journal.follow(kube, stop.signal)) {
        const end = show();
        if (end !== undefined) return end.code;
      }
      throw new Failure(
        journal === undefined
          ? 'no run in progress'
          : 'the run has no active client; continue it with `kubectl restow resume`',
      );
    } finally {
      stop.abort();
      clearTimeout(timer);
      clearInterval(alive);
      await following;
    }
  },
};

async function podsOf(kube: Kube): Promise<Mirror<Pod>> {
  const { items, resourceVersion } = await currentObjects(kube, 'Pod');
  return new Mirror<Pod>(listPath('Pod'), items as readonly Pod[], resourceVersion);
}
