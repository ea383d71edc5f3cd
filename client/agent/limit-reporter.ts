import type { AgentLimits } from '../../src/model/options/agent-limits.ts';
import { NewWarnings } from './new-warnings.ts';
import type { Service } from './service.ts';

/** Keeps the service's copy of the agent's limits current. */
export class LimitReporter {
  readonly #service: Pick<Service, 'reportLimits'>;
  readonly #warnings: NewWarnings;
  #sent: string | undefined;

  constructor(service: Pick<Service, 'reportLimits'>, say: (line: string) => void) {
    this.#service = service;
    this.#warnings = new NewWarnings(say);
  }

  /** @param isForced even if they have not changed */
  async report(limits: AgentLimits, isForced = false): Promise<void> {
    const json = JSON.stringify(limits);
    if (!isForced && json === this.#sent) return;
    this.#sent = undefined;
    await this.#warnings.of((warn) => this.#service.reportLimits(limits, warn));
    this.#sent = json;
  }
}
