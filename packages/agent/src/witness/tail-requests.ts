/** The witness's part in a restore: it keeps records and key rings, gives them back, and crosses a declared gap. */
import { sendWitnessReply, type Bus } from '@trustmonitor/bus';
import { encodeHex, judgeCrossing, type KnownTree, type NoteKey } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  parseTimestamp,
  type GapCrossing,
  type TailRequest,
  type LogPlace,
  type SignedRing,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { messageOf } from '../errors.ts';
import { limitLog } from '../log-limit.ts';
import { readJoinedRoot } from '../joined.ts';
import type { Seen } from './seen.ts';
import type { Tail } from './tail.ts';
import type { Witness } from './witness.ts';

/** That of an evidence file, which holds the same key rings. */
const MAX_RINGS_BYTES = 64 * 1_024 * 1_024;

interface Deps {
  readonly bus: Bus;
  readonly agent: string;
  readonly dataDirectory: string;
  readonly witness: Witness;
  readonly tail: Tail;
  readonly seen: Seen;
  readonly logKey: NoteKey;
  readonly ownKey: NoteKey;
  readonly log: Logger;
}

export function tailHandler(deps: Deps): (request: TailRequest) => void {
  const { witness, tail } = deps;
  const limited = limitLog(deps.log);
  let rings: SignedRing[] = [];
  let places: LogPlace[] = [];
  let bytes = 0;

  async function handle(request: TailRequest, tree: KnownTree): Promise<void> {
    if (request.kind === 'keep') await tail.keep(request.records);
    else if (request.kind === 'members') await tail.keepMembers(request.sealed);
    else if (request.kind === 'give') await give(deps, request.offset, tree);
    else if (request.kind === 'ring') await tail.rings.keep(request);
    else if (request.kind === 'give-ring') await giveRing(deps, request.version);
    else if (request.kind === 'cross') {
      const crossing = { ...request, places: [...places.splice(0), ...request.places] };
      await cross(deps, crossing, rings.splice(0), tree);
    } else {
      rings = [...rings.slice(0, request.offset), ...request.envelopes];
      places = [...places.slice(0, request.offset), ...(request.places ?? [])];
      bytes = (request.offset === 0 ? 0 : bytes) + JSON.stringify(request).length;
      if (bytes > MAX_RINGS_BYTES) [rings, places] = [[], []];
    }
  }

  return (request) => {
    witness
      .inTurn((tree) => handle(request, tree))
      .catch((error: unknown) => {
        const what =
          request.kind === 'cross'
            ? 'the log’s missing entries are refused'
            : 'cannot keep the log’s tail';
        limited(request.kind, { reason: messageOf(error) }, what, 'error');
      });
  };
}

async function give({ bus, agent, tail }: Deps, offset: number, tree: KnownTree): Promise<void> {
  sendWitnessReply(bus, {
    v: 1,
    kind: 'tail',
    agent,
    tree: { size: tree.size, root: encodeHex(tree.root) },
    ...tail.times,
    ...(tail.restored !== null && { isRestored: true }),
    offset,
    total: tail.records.length,
    records: await tail.page(offset),
    members: await tail.members(),
  });
}

async function giveRing({ bus, agent, tail }: Deps, version: number): Promise<void> {
  const kept = await tail.rings.give(version);
  sendWitnessReply(bus, { v: 1, kind: 'kept-ring', agent, version, ...kept });
}

async function cross(
  { dataDirectory, witness, tail, seen, logKey, ownKey, log }: Deps,
  crossing: GapCrossing,
  rings: readonly SignedRing[],
  tree: KnownTree,
): Promise<void> {
  const [root, atMs] = [await readJoinedRoot(dataDirectory), await tail.firstCosignedAtMs()];
  const start = tail.restored ?? (root === null || atMs === null ? null : { root, atMs });
  const memory = { logKey, ownKey, tree, ...tail.times, records: tail.records, start };
  const { gap, next } = judgeCrossing(crossing, rings, memory, nodeVerifier);
  await witness.continueFrom(next);
  seen.forget();
  await tail.noteCrossed(parseTimestamp(gap.until));
  const { from, until } = gap;
  log.warn(
    { from, until, had: tree.size, kept: gap.kept.size },
    'the log continues after missing entries',
  );
}
