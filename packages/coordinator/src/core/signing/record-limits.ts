/** Keeps an incident's records within what verifiers read: the votes of one record, and the length of the chain. */
import { parseStatement, payloadOf, type TrustedKeyRing } from '@trustmonitor/evidence';
import {
  PAYLOAD_TYPES,
  isPush,
  matchRegions,
  type DecisionPolicy,
  type Verdict,
} from '@trustmonitor/protocol';
import { invalidInput } from '../../platform/runtime/input-errors.ts';
import { IS_PROBED } from '../../platform/store/check-columns.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { StoredRecord } from '../../platform/store/records.ts';

const MAX_MEMBERS = 64;
const MAX_VOTES = 1_024;
const MAX_ROUNDS = 20;
/** Of 257. The rest is for a last update, the resolution and amendments. */
const MAX_RECORDS = 250;
/** Of payloads in base64. That is under 5,000 votes, so that three more records fit into a file's 8,192. */
const MAX_CHAIN_CHARS = 1_500_000;
const WARNING_SHARE = 0.8;

type Rounds = Pick<DecisionPolicy, 'confirmRounds' | 'recoverRounds'>;

const countRoom = ({ confirmRounds, recoverRounds }: Rounds): number =>
  Math.min(MAX_MEMBERS, Math.floor(MAX_VOTES / Math.max(confirmRounds, recoverRounds)));

/** Throws `input.invalid` if a record could not hold the votes of that many regions. */
export function requireRecordable(monitor: string, policy: Rounds, regions: number): void {
  if (regions <= countRoom(policy)) return;
  throw invalidInput(
    '/regions',
    `${monitor} would be checked from ${regions} regions, and its evidence can hold ${countRoom(policy)}`,
    'Give the monitor fewer regions, such as regions: [eu-*, us-east], or make some regions private.',
  );
}

/** The same for each monitor that gains a region with this version of the key ring. */
export async function requireRecordRoom(
  db: Queryable,
  previous: TrustedKeyRing,
  next: TrustedKeyRing,
): Promise<void> {
  for (const { example, regions, policy } of await selectRules(db, next)) {
    const count = countMembers(regions, next);
    if (count > countMembers(regions, previous)) requireRecordable(example, policy, count);
  }
}

/**
 * Whether an update to `verdict` is signed. A full chain ends its updates on `partial`, which proves no downtime, so it
 * never claims more than happened.
 */
export function hasRoomForUpdate(
  last: StoredRecord,
  chainChars: number,
  verdict: Verdict,
): boolean {
  if (last.stepNumber < MAX_RECORDS && chainChars < MAX_CHAIN_CHARS) return true;
  const { predicate } = parseStatement(payloadOf(last.envelope, PAYLOAD_TYPES.record));
  return predicate.verdict === 'down' && verdict === 'partial';
}

/** A sentence for each limit that is near. */
export async function warnOfRecordLimits(db: Queryable, ring: TrustedKeyRing): Promise<string[]> {
  const crowded = (await selectRules(db, ring)).flatMap(({ example, regions, policy }) => {
    const [count, room] = [countMembers(regions, ring), countRoom(policy)];
    return count > room * WARNING_SHARE
      ? `${example} is checked from ${count} regions, and its evidence can hold ${room}`
      : [];
  });
  const long = (await selectLongChains(db)).map(
    ({ monitor, records }) =>
      `The open incident of ${monitor} has ${records} signed records. Once its evidence is full, changes are notified but only its end is signed`,
  );
  return [...crowded, ...long];
}

function countMembers(patterns: readonly string[], ring: TrustedKeyRing): number {
  const probing = ring.members().filter((member) => !isPush(member));
  return matchRegions(
    patterns,
    probing.map(({ region }) => ({ region, ...(ring.isPrivate(region) && { private: true }) })),
  ).length;
}

interface Rule {
  readonly example: string;
  readonly regions: string[];
  readonly policy: Rounds;
}

/** The monitors' distinct rules. None while the network is too small for any to come near the limit. */
async function selectRules(db: Queryable, ring: TrustedKeyRing): Promise<Rule[]> {
  if (ring.members().length <= (MAX_VOTES / MAX_ROUNDS) * WARNING_SHARE) return [];
  const { rows } = await db.query<Rule>(
    `select coalesce(r.regions, r.definition -> 'regions') as regions, r.definition -> 'policy' as policy, min(m.id) as example
       from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.deleted_at is null and ${IS_PROBED}
      group by 1, 2 order by 3`,
  );
  return rows;
}

async function selectLongChains(db: Queryable) {
  const { rows } = await db.query<{ monitor: string; records: number }>(
    `select i.monitor, max(r.step_number) as records from incident i join record r on r.incident = i.id
      where i.resolved_at is null and exists (select from record where incident = i.id and step_number = 2)
      group by 1 having max(r.step_number) > $1 or sum(length(r.envelope ->> 'payload')) > $2 order by 1`,
    [MAX_RECORDS * WARNING_SHARE, MAX_CHAIN_CHARS * WARNING_SHARE],
  );
  return rows;
}
