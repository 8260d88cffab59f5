/** Stores and audits an agent's bans, and replies with the bans to lift and the addresses to protect. */
import { isIP } from 'node:net';
import {
  MAX_PROTECTED_ADDRESSES,
  makeUuid7,
  type BanNews,
  type BanOrders,
  type TrafficReport,
} from '@trustmonitor/protocol';
import type { AgentRoster } from '../../../core/agents/roster.ts';
import type { Clock } from '../../../platform/runtime/clock.ts';
import { SYSTEM, insertAudits } from '../../../platform/store/audit.ts';
import type { Database, Queryable } from '../../../platform/store/database.ts';
import {
  confirmLifts,
  selectOwnAddresses,
  selectRequestedLifts,
  upsertBans,
} from './bans-table.ts';

export interface BanIntakeDeps {
  readonly database: Database;
  readonly roster: Pick<AgentRoster, 'addresses'>;
  readonly clock: Clock;
}

const OPERATOR_MS = 30 * 86_400_000;
const CACHED_MS = 30_000;

export class BanIntake {
  readonly #deps: BanIntakeDeps;
  #audited: readonly string[] = [];
  #readAtMs = -Infinity;

  constructor(deps: BanIntakeDeps) {
    this.#deps = deps;
  }

  /** Idempotent. */
  async take(report: Pick<TrafficReport, 'id' | 'agent'>, news: BanNews): Promise<BanOrders> {
    const { database } = this.#deps;
    if (news.changed.length + news.lifted.length > 0) {
      await database.transaction((tx) => store(tx, report, news));
    }
    return {
      lift: await selectRequestedLifts(database, report.agent),
      protect: await this.#protected(),
    };
  }

  async #protected(): Promise<string[]> {
    const { database, roster, clock } = this.#deps;
    if (clock() - this.#readAtMs >= CACHED_MS) {
      const since = makeUuid7(Math.floor(clock() - OPERATOR_MS), new Uint8Array(10));
      this.#audited = await selectOwnAddresses(database, since, MAX_PROTECTED_ADDRESSES);
      this.#readAtMs = clock();
    }
    // Single addresses only: one agent must not switch off the bans of others by naming a network.
    return [...new Set([...roster.addresses(), ...this.#audited])]
      .filter((address) => isIP(address) !== 0 && !address.includes('%'))
      .slice(0, MAX_PROTECTED_ADDRESSES)
      .toSorted();
  }
}

async function store(
  tx: Queryable,
  report: Pick<TrafficReport, 'id' | 'agent'>,
  news: BanNews,
): Promise<void> {
  const actor = { ...SYSTEM, name: `agent:${report.agent}` };
  const added = await upsertBans(tx, report, news.changed);
  const lifted = await confirmLifts(tx, report.agent, news.lifted);
  await insertAudits(tx, [
    ...news.changed
      .filter(({ id }) => added.has(id))
      .map(({ id, ...detail }) => ({ actor, action: 'traffic_ban.started', subject: id, detail })),
    ...lifted.map((id) => ({ actor, action: 'traffic_ban.lifted', subject: id })),
  ]);
}
