/** Asks the witnesses what they have seen, stores the key rings and records that they give back, and drafts the gap record. */
import type { Bus } from '@trustmonitor/bus';
import {
  decodeHex,
  digestOf,
  encodeHex,
  headOf,
  isBeforeGap,
  parseCheckpoint,
  parseNote,
  verifyConsistency,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  MAX_LOST_RECORDS,
  formatTimestamp,
  parseTimestamp,
  type Envelope,
  type LogGapResource,
  type SealedRecord,
  type TailPage,
  type TreeHead,
} from '@trustmonitor/protocol';
import { signing } from '../../../core/signing/documents.ts';
import { correctUnobserved, type CorrectingDeps } from '../../../core/signing/unobserved-note.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectCheckpointPage } from '../../../platform/store/checkpoints.ts';
import { selectLogIndexes, selectLogTree } from '../../../platform/store/log.ts';
import { consistencyPath } from '../log/proofs.ts';
import type { Transparency } from '../log/transparency.ts';
import { isEnough, nameOfKey } from '../log/witnesses.ts';
import { askForPage } from './ask-witness.ts';
import { insertRecoveredRecord } from '../log/gap-table.ts';
import { recallMembers } from './members.ts';
import { recoverIncidents, type GivenBack } from './recover-incidents.ts';
import { recoverRings } from './recover-rings.ts';
import { describeRecovered } from './recovered-rings.ts';
import { openRecord } from './sealed-record.ts';
import { declaringRing, type TailDeps } from './tail-sender.ts';

/** More than an honest witness keeps. */
const MAX_RECORDS_OF_ONE = 2_000;

export async function findGap(
  deps: TailDeps & Pick<CorrectingDeps, 'reportKey'>,
  transparency: Transparency,
): Promise<LogGapResource> {
  const { bus, database, roster, keyRings } = deps;
  // First, since they may name other witnesses.
  const keepers = keyRings.ring
    .voters()
    .filter(({ agent }) => roster.isAlive(agent) && roster.isCurrent(agent));
  await Promise.all(keepers.map(({ agent }) => recoverRings(agent, deps)));
  const { witnesses, others, policy } = transparency.identity;
  const alive = witnesses.map(({ agent }) => agent).filter((agent) => roster.isAlive(agent));
  const able = alive.filter((agent) => roster.isCurrent(agent));
  const outdated = alive.filter((agent) => roster.isOutdated(agent));
  const tails = (await Promise.all(able.map((agent) => askForTail(bus, agent)))).flatMap(
    (tail) => tail ?? [],
  );
  const declaring = declaringRing(keyRings.current.ring);
  const ahead: TailPage[] = [];
  const restored: TailPage[] = [];
  for (const tail of tails) {
    // One that joined within the clocks' tolerance after a gap would seem to be before it.
    const declared = declaring?.hasAgent(tail.agent) ? declaring.document.gaps?.at(-1) : undefined;
    // Such a witness is about to cross the gap that the root has declared.
    if (declared !== undefined && isBeforeGap(tail, declared)) continue;
    if (!(await isBeginning(database, tail.tree))) ahead.push(tail);
    else if (tail.isRestored === true) restored.push(tail);
  }
  const members = tails.map((tail) => tail.members);
  const answered = new Set(tails.map(({ agent }) => agent));
  const signers = [...witnesses.filter(({ agent }) => answered.has(agent)), ...others];
  const hasQuorum = isEnough(
    { policies: [policy] },
    new Set(signers.map(({ key }) => nameOfKey(key))),
  );
  const recalled = await recallMembers(members, deps);
  const seenUntilMs = witnessedUntilMs(ahead, witnesses.length);
  const { records, ...drafted } = await draftGap({ ahead, restored, seenUntilMs }, deps);
  // Fewer witnesses may lack the end of an incident.
  if (hasQuorum) {
    const ids = await recoverIncidents(database, records);
    await signing(deps, (tx, ring) =>
      correctUnobserved(tx, ids, ring, { ...deps, isLogged: true }),
    );
  }
  return {
    ...recalled,
    ...drafted,
    hasQuorum,
    outdated,
    silent: witnesses
      .map(({ agent }) => agent)
      .filter((agent) => !answered.has(agent) && !outdated.includes(agent)),
    external: others.map(({ name }) => name),
  };
}

/** All pages as one; null if the witness stops answering. */
async function askForTail(bus: Bus, agent: string): Promise<TailPage | null> {
  const records: SealedRecord[] = [];
  for (;;) {
    const page = await askForPage(bus, agent, records.length);
    if (page === null) return null;
    records.push(...page.records);
    const isWhole = records.length >= Math.min(page.total, MAX_RECORDS_OF_ONE);
    if (isWhole || page.records.length === 0) return { ...page, records };
  }
}

/** Whether the stored log begins with this tree. */
async function isBeginning(db: Queryable, { size, root }: TreeHead): Promise<boolean> {
  if (size === 0) return true;
  const { sha256 } = nodeVerifier;
  const tree = await selectLogTree(db);
  if (size > tree.size) return false;
  const proof = await consistencyPath(db, size, tree.size);
  return verifyConsistency(size, tree.size, decodeHex(root), headOf(tree, sha256), proof, sha256);
}

/** By the word of half of those that are ahead, and never of one alone unless the log has no other witness. */
export function witnessedUntilMs(
  ahead: readonly Pick<TailPage, 'cosignedAtMs'>[],
  witnessCount: number,
): number {
  const latestFirst = ahead.map(({ cosignedAtMs }) => cosignedAtMs).toSorted((a, b) => b - a);
  return latestFirst[Math.max(Math.floor(ahead.length / 2), witnessCount > 1 ? 1 : 0)] ?? 0;
}

interface Heard {
  readonly ahead: readonly TailPage[];
  /** Not ahead, but they would not know if they had been. */
  readonly restored: readonly TailPage[];
  readonly seenUntilMs: number;
}

async function draftGap(
  { ahead, restored, seenUntilMs }: Heard,
  deps: TailDeps,
): Promise<Pick<LogGapResource, 'gap' | 'recovered'> & { records: GivenBack[] }> {
  const { database, clock, keyRings } = deps;
  const tails = [...ahead, ...restored];
  if (tails.length === 0) return { gap: null, records: [] };
  const { ring } = keyRings;
  const { kept, atMs } = await newestCosigned(database, ring);
  const seen = [...ahead, ...restored.flatMap((one) => [{ tree: kept }, one])];
  const [lost = kept] = seen.map(({ tree }) => tree).toSorted((a, b) => b.size - a.size);
  const nowMs = clock();
  const named = new Set(ring.document.gaps?.flatMap(({ records }) => records));
  const held = tails.flatMap(({ records }) => records);
  const { digests, opened } = await recover(held, kept.size, deps);
  const recovered = await describeRecovered(database, ring, kept.size);
  // A log that went on before its key rings came back had lost them by then, as late agents know.
  const firstLost = recovered === null ? undefined : ring.at(recovered.from)?.ring;
  const lostAtMs = firstLost === undefined ? Infinity : parseTimestamp(firstLost.issuedAt);
  const gap = {
    kept,
    lost,
    from: formatTimestamp(Math.min(atMs, lostAtMs, nowMs)),
    until: formatTimestamp(nowMs),
    records: digests.filter((digest) => !named.has(digest)).slice(0, MAX_LOST_RECORDS),
  };
  // A record of an earlier gap is from a log that ended before that.
  const records = [...opened].map(([digest, envelope]) => ({
    envelope,
    witnessedUntilMs: named.has(digest) ? 0 : Math.min(nowMs, seenUntilMs),
  }));
  return { gap, ...(recovered && { recovered }), records };
}

/** A server's first backup can be older than its first checkpoint: that is the empty tree. */
async function newestCosigned(
  db: Queryable,
  ring: TrustedKeyRing,
): Promise<{ kept: TreeHead; atMs: number }> {
  const [newest] = await selectCheckpointPage(db, null, 1);
  if (newest === undefined) {
    const kept = { size: 0, root: digestOf(new Uint8Array()) };
    return { kept, atMs: parseTimestamp((ring.at(1) ?? ring).document.issuedAt) };
  }
  const { size, root } = parseCheckpoint(parseNote(newest.cosigned).text);
  return { kept: { size, root: encodeHex(root) }, atMs: newest.signedAtMs };
}

/** Stores the records that the log lacks, and returns those with the digests of all from after the backup. */
async function recover(
  held: readonly SealedRecord[],
  keptSize: number,
  { database, secretBox }: TailDeps,
): Promise<{ digests: string[]; opened: Map<string, Envelope> }> {
  const logged = await selectLogIndexes(database, [...new Set(held.map(({ digest }) => digest))]);
  const after = held
    .filter(({ index, digest }) => index >= keptSize || !logged.has(digest))
    .toSorted((a, b) => a.index - b.index);
  const opened = new Map<string, Envelope>();
  for (const record of after) {
    if (logged.has(record.digest) || opened.has(record.digest)) continue;
    const envelope = openRecord(secretBox, record);
    if (envelope === null) continue;
    await insertRecoveredRecord(database, record.digest, envelope);
    opened.set(record.digest, envelope);
  }
  return { digests: [...new Set(after.map(({ digest }) => digest))], opened };
}
