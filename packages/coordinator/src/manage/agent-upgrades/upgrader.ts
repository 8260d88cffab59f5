/** Carries out an upgrade of the agents (see `upgrade.ts`), and starts one if nobody does. Runs on one coordinator. */
import { isDeepStrictEqual } from 'node:util';
import { sendUpgradeRequest, type Bus } from '@trustmonitor/bus';
import { formatTimestamp, isTrustMonitorError } from '@trustmonitor/protocol';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { BEAT_MS } from '../../platform/runtime/tick.ts';
import { COORDINATOR_VERSION as VERSION } from '../../platform/runtime/version.ts';
import { SYSTEM, insertAudit } from '../../platform/store/audit.ts';
import { polled } from '../../platform/store/has-rows.ts';
import { askForSignedVote } from './signed-vote.ts';
import {
  lockUpgrade,
  selectRunningUpgrade,
  selectUpgrade,
  updateUpgrade,
} from './upgrade-table.ts';
import {
  UNATTENDED_AFTER_MS,
  advance,
  hasLasted,
  hasWork,
  lacksGroup,
  mayStartUnattended,
  planUpgrade,
  type Upgrade,
} from './upgrade.ts';
import { listSeenAgents, startUpgrade, type UpgradeDeps } from './verbs.ts';

const RUNNING_EVERY_MS = 1_000;
/** By then, every agent has reconnected to a new coordinator and repeated its diagnostics. */
const HEARD_WITHIN_MS = 40_000;

export class AgentUpgrader extends BackgroundJob<UpgradeDeps & { readonly bus: Bus }> {
  protected readonly plan = { name: 'upgrade-agents', everyMs: BEAT_MS };
  readonly #createdAtMs = this.deps.clock();
  #unattendedAtMs = this.#createdAtMs + UNATTENDED_AFTER_MS;

  async run(): Promise<number> {
    const { database, bus, clock } = this.deps;
    const upgrade = await selectRunningUpgrade(polled(database));
    if (upgrade === null) {
      if (clock() >= this.#unattendedAtMs) await this.#startUnattended();
      return BEAT_MS;
    }
    const isInherited = (upgrade.startedAtMs ?? 0) < this.#createdAtMs;
    if (bus.connected && (!isInherited || clock() - this.#createdAtMs >= HEARD_WITHIN_MS))
      await this.#advance(upgrade);
    return RUNNING_EVERY_MS;
  }

  async #startUnattended(): Promise<void> {
    const { database, keyRings, clock, log } = this.deps;
    this.#unattendedAtMs = clock() + UNATTENDED_AFTER_MS;
    const agents = listSeenAgents(this.deps);
    if (!hasWork(planUpgrade(agents, VERSION))) return;
    if (lacksGroup(agents.filter(({ region }) => !keyRings.ring.isPrivate(region)))) return;
    if (!mayStartUnattended(await selectUpgrade(database), VERSION, clock())) return;
    await startUpgrade({}, SYSTEM, this.deps).catch((err: unknown) => {
      if (!isTrustMonitorError(err, 'conflict')) throw err;
      log.info({ err }, 'the agents are not upgraded yet');
    });
  }

  async #advance(upgrade: Upgrade): Promise<void> {
    const { bus, clock } = this.deps;
    const { turn } = upgrade;
    const agent = listSeenAgents(this.deps).find((one) => one.agent === turn?.agent);
    const hasVoted =
      turn !== null &&
      agent !== undefined &&
      hasLasted(turn, agent) &&
      (await askForSignedVote(agent, this.deps, this.stopSignal));
    const next = advance(upgrade, listSeenAgents(this.deps), hasVoted, clock());
    if (next !== upgrade) await this.#store(upgrade, next);
    else if (turn?.next === null) {
      const [requestedAt, startedAt] = [
        formatTimestamp(turn.requestedAtMs),
        formatTimestamp(turn.startedAtMs),
      ];
      sendUpgradeRequest(bus, turn.agent, { v: 1, requestedAt, startedAt });
    }
  }

  /** Unless it was cancelled meanwhile. */
  async #store(before: Upgrade, next: Upgrade): Promise<void> {
    await this.deps.database.transaction(async (tx) => {
      if (!isDeepStrictEqual(await lockUpgrade(tx), before)) return;
      await updateUpgrade(tx, next);
      if (next.state === 'running') return;
      const failed = next.steps.find(({ state }) => state === 'failed');
      const entry = { action: `agent_upgrade.${next.state}`, subject: next.version };
      await insertAudit(tx, { ...entry, actor: SYSTEM, detail: { agent: failed?.agent } });
      if (failed !== undefined) this.deps.log.warn(failed, 'the upgrade of the agents has halted');
    });
  }
}
