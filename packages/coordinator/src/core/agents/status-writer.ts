/** Stores the agents' statuses, for other coordinators and for the next start. */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { upsertAgentStatuses, type AgentStatus } from '../../platform/store/agents.ts';
import { NO_VOTE_AFTER_MS, WRITE_EVERY_MS } from './lost.ts';
import { together } from '../../platform/store/ask-together.ts';
import type { CalmDeps } from '../../platform/runtime/calm.ts';

export class StatusWriter extends BackgroundJob<Pick<TaskDeps, 'database' | 'log'> & CalmDeps> {
  protected readonly plan = {
    name: 'store-agent-statuses',
    failure: 'agent statuses are not written yet',
    everyMs: WRITE_EVERY_MS,
    firstInMs: WRITE_EVERY_MS,
    mayOverlap: true,
  };
  readonly #latest = new Map<string, AgentStatus>();
  readonly #unwritten = new Set<string>();
  #heard: readonly string[] = [];

  add(status: AgentStatus): void {
    this.#latest.set(status.agent, status);
    this.#unwritten.add(status.agent);
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.run();
  }

  /** Stores the statuses that have changed. Never rejects. */
  async run(): Promise<void> {
    const agents = [...this.#unwritten];
    // The jobs that find an agent lost must not rest until they have.
    if (this.#heard.some((agent) => !this.#unwritten.has(agent)))
      this.deps.calm.stir(NO_VOTE_AFTER_MS);
    this.#heard = agents;
    this.#unwritten.clear();
    const rows = agents.flatMap((agent) => this.#latest.get(agent) ?? []);
    try {
      await upsertAgentStatuses(together(this.deps.database), rows);
    } catch (error) {
      await this.#writeApart(rows, error);
    }
  }

  /** Retries row by row, so that one invalid status (a NUL in the version) does not block the rest. */
  async #writeApart(rows: readonly AgentStatus[], error: unknown): Promise<void> {
    if (isTrustMonitorError(error, 'postgres.unavailable')) {
      for (const { agent } of rows) this.#unwritten.add(agent);
      this.fail(error);
      return;
    }
    if (rows.length === 1) {
      this.deps.log.warn(
        { err: error, agent: rows[0]?.agent },
        'an agent status cannot be written',
      );
      return;
    }
    for (const row of rows) {
      await upsertAgentStatuses(this.deps.database, [row]).catch((cause: unknown) =>
        this.#writeApart([row], cause),
      );
    }
  }
}
