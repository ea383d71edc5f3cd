import { throwUnless } from '../cluster/api-error.ts';
import type { Kube } from '../cluster/kube.ts';
import { NAMESPACE } from '../execute/names.ts';
import type { Result } from './service.ts';

const PATH = `/api/v1/namespaces/${NAMESPACE}/configmaps`;
const NAME = 'restow-agent';
const DAY_MS = 24 * 3_600_000;

/** A plan of the service that is being carried out. */
export interface Order {
  /** Its id, and the number of our claim. */
  readonly plan: string;
  readonly claim: number;
  /** Id of the run that carries it out. */
  readonly run: string;
  /** Where the replicas of the workloads that move are in the end: by workload and node. */
  readonly places: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** Once it is known, and the service is still to be told. */
  readonly result?: Result;
  readonly reason?: string | undefined;
}

interface Entries {
  readonly order?: Order | undefined;
  /** Replicas that were to be moved, by when that began. */
  readonly moved?: readonly { readonly at: string; readonly moves: number }[] | undefined;
}

/** What agents must not forget when one dies, in a ConfigMap of the cluster. */
export class Ledger {
  readonly #kube: Kube;

  constructor(kube: Kube) {
    this.#kube = kube;
  }

  async order(): Promise<Order | undefined> {
    return read(await this.#text()).order;
  }

  /** Replicas that were moved, or were to be, in the last 24 hours. */
  async movedToday(): Promise<number> {
    return recent(read(await this.#text())).reduce((sum, { moves }) => sum + moves, 0);
  }

  /** @param moves that it will make: counted before any is made */
  begin(order: Order, moves: number): Promise<void> {
    return this.#write((entries) => ({
      order,
      moved: [...recent(entries), { at: new Date().toISOString(), moves }],
    }));
  }

  /** Says what became of the order of a run. @param moves with those that repairs added */
  settle(run: string, result: Result, reason?: string, moves = 0): Promise<void> {
    return this.#write(({ order, ...entries }) => ({
      moved: entries.moved?.map((each, i, all) =>
        i === all.length - 1 ? { ...each, moves: Math.max(each.moves, moves) } : each,
      ),
      order: order?.run === run ? { ...order, result, reason } : order,
    }));
  }

  end(): Promise<void> {
    return this.#write(({ moved }) => ({ moved }));
  }

  async #text(): Promise<string | undefined> {
    const path = `${PATH}/${NAME}`;
    return (await this.#kube.get<{ data: { ledger: string } }>(path).catch(throwUnless(404)))?.data.ledger;
  }

  /** Tests what it was decided on: of two agents the second is refused. */
  async #write(change: (entries: Entries) => Entries): Promise<void> {
    const text = await this.#text();
    const ledger = JSON.stringify(change(read(text)));
    if (text === undefined) {
      const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: NAME }, data: { ledger } };
      await this.#kube.create(PATH, object);
      return;
    }
    await this.#kube.patch(`${PATH}/${NAME}`, [
      { op: 'test', path: '/data/ledger', value: text },
      { op: 'replace', path: '/data/ledger', value: ledger },
    ]);
  }
}

function read(text: string | undefined): Entries {
  return text === undefined ? {} : JSON.parse(text);
}

function recent({ moved = [] }: Entries): NonNullable<Entries['moved']> {
  return moved.filter(({ at }) => Date.now() - Date.parse(at) < DAY_MS);
}
