/** Where the evaluator keeps warnings: PostgreSQL, or memory while that cannot be written (`in-memory/warnings.ts`). */
import type { Registration } from '../../platform/leases/coordinators-table.ts';
import { lockOwnedShards, type Epochs } from '../../platform/leases/lease-table.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Database } from '../../platform/store/database.ts';
import type { LinkSettings } from '../../messages/links.ts';
import type { WarningKind } from './kind.ts';
import { WARNING_KINDS } from './kinds/index.ts';
import { withLastPasses } from './last-pass.ts';
import { selectMemories, upsertMemories, type StoredMemory } from './memories-table.ts';
import { reportEvent, type EventReport } from './report-event.ts';
import { reportProblems, type Report } from './report.ts';
import { selectSeenWarnings, type StoredWarning } from './warnings-table.ts';

export interface WarningStore {
  /** Those that it can keep. */
  readonly kinds: readonly WarningKind[];
  load(monitors: readonly string[]): Promise<LoadedWarnings>;
  write(changes: readonly WarningWrite[]): Promise<void>;
}

export interface LoadedWarnings {
  /** Once for each monitor that sees it. */
  readonly open: readonly (StoredWarning & { readonly monitor: string })[];
  readonly memories: readonly StoredMemory[];
}

/** What has changed about one kind for one monitor. */
export interface WarningWrite {
  readonly shard: number;
  readonly memory: StoredMemory | undefined;
  readonly report: Report | undefined;
  readonly events?: readonly EventReport[];
}

interface Deps {
  readonly database: Database;
  /** Nothing is written for shards that this coordinator does not hold. */
  readonly ownership: { readonly owned: Epochs };
  readonly me: Pick<Registration, 'id'>;
  readonly links: Pick<LinkSettings, 'apiUrl'>;
}

export function storeWarningsInPostgres({ database, ownership, me, links }: Deps): WarningStore {
  return {
    kinds: WARNING_KINDS,
    load: (ids) =>
      database.transaction(async (tx) => {
        // Waits for a review that is resolving one of them.
        await lock(tx, 'warnings');
        return { open: await selectSeenWarnings(tx, ids), memories: await selectMemories(tx, ids) };
      }),
    write: (changes) =>
      database.transaction(async (tx) => {
        const shards = new Set(changes.map(({ shard }) => shard));
        const epochs = new Map([...ownership.owned].filter(([shard]) => shards.has(shard)));
        const held = await lockOwnedShards(tx, me.id, epochs);
        const mine = changes.filter(({ shard }) => held.has(shard));
        await upsertMemories(
          tx,
          mine.flatMap(({ memory }) => memory ?? []),
        );
        const reports = mine.flatMap(({ report }) => report ?? []);
        for (const report of await withLastPasses(tx, reports))
          await reportProblems(tx, report, links.apiUrl);
        for (const event of mine.flatMap(({ events = [] }) => events))
          await reportEvent(tx, event, links.apiUrl);
      }),
  };
}
