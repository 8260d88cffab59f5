/** Serves the transparency log in the layout of https://c2sp.org/tlog-tiles. */
import {
  TILE_WIDTH,
  addSignatureLines,
  formatEntries,
  parseTilePath,
} from '@trustmonitor/evidence';
import {
  CheckpointResource,
  Envelope,
  LogGapResource,
  MovedStartsResource,
  PageOf,
  PageQuery,
  Sha256Hex,
  Strict,
  TiebreakInput,
  TiebreakResource,
  TrustMonitorError,
  WitnessesResource,
} from '@trustmonitor/protocol';
import { coalesce } from '../../../platform/runtime/coalesce.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import {
  selectCheckpointPage,
  selectNewestCheckpoint,
  selectTied,
} from '../../../platform/store/checkpoints.ts';
import {
  selectLogEntries,
  selectLogIndexes,
  selectLoggedEnvelope,
  selectTiles,
  tileKey,
} from '../../../platform/store/log.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { paginate } from '../../http/pagination.ts';
import { noLog } from '../../../history/evidence/evidence.ts';
import { findGap } from '../../../history/evidence/gap/find-gap.ts';
import { selectRecoveredRecord } from '../../../history/evidence/log/gap-table.ts';
import { completeTied } from '../../../history/evidence/log/tiebreak.ts';
import { findRootKey } from '../../../fleet/regions/root-key.ts';
import { measureWitnesses } from '../../../fleet/regions/witness-margin.ts';
import { declareMovedStarts } from '../../../history/late-rounds/moved-starts.ts';
import { requireAuditable } from '../../http/old-auditors.ts';
import { showCheckpoint } from './show-checkpoint.ts';
import { stopHolding } from '../../../platform/store/held-commit.ts';

const HASH_BYTES = 32;
const BY_SIZE = { key: 'size', pattern: /^\d{1,15}$/ } as const;

export function logRoutes(app: Router, context: ApiContext): void {
  const { database } = context;
  gapRoute(app, context);
  witnessRoute(app, context);
  tiebreakRoutes(app, context);
  const api = endpoints(app, 'log');

  api.get('/log/checkpoint', {
    scope: 'public',
    summary: 'Get the newest cosigned checkpoint, as a signed note',
    handler: async (_request, reply) => {
      const newest = await selectNewestCheckpoint(database, { cosigned: true });
      const note = newest?.cosigned ?? null;
      if (note === null) {
        throw new TrustMonitorError('not_found', 'no checkpoint has been cosigned yet');
      }
      return reply
        .type('text/plain; charset=utf-8')
        .header('cache-control', 'no-store')
        .send(Buffer.from(note));
    },
  });

  api.get('/v1/log/checkpoints', {
    scope: 'public',
    summary: 'List retained checkpoints with their cosignatures, newest first',
    querystring: PageQuery,
    response: { 200: PageOf(CheckpointResource) },
    handler: ({ query }) =>
      paginate(query, BY_SIZE, async (last, limit) => {
        const before = last === null ? null : Number(last);
        return (await selectCheckpointPage(database, before, limit)).map(showCheckpoint);
      }),
  });

  api.get('/log/tile/*', {
    scope: 'public',
    summary: 'Get a tile: <level>/<n> or entries/<n>, with .p/<width> for a partial one',
    // No schema for the path: typebox makes a regular expression of its name, which is `*`.
    handler: async ({ params }, reply) => {
      const path = (params as { readonly '*': string })['*'];
      const bytes = await tileBytes(database, `tile/${path}`);
      if (bytes === null) throw new TrustMonitorError('not_found', 'the log has no such tile');
      // A tile never changes: a partial one has its width in its name.
      reply.header('cache-control', 'public, max-age=31536000, immutable');
      return reply.type('application/octet-stream').send(Buffer.from(bytes));
    },
  });

  api.get('/log/payload/:digest', {
    scope: 'read',
    summary: 'Get a logged document by the SHA-256 of its payload',
    params: Strict({ digest: Sha256Hex }),
    response: { 200: Envelope },
    handler: async (request) => {
      const { params } = request;
      const envelope =
        (await selectLoggedEnvelope(database, params.digest)) ??
        (await selectRecoveredRecord(database, params.digest));
      if (envelope === null) throw await missing(database, params.digest);
      requireAuditable(request, [envelope]);
      return envelope;
    },
  });
}

function witnessRoute(app: Router, context: ApiContext): void {
  endpoints(app, 'log').get('/v1/log/witnesses', {
    scope: 'agents:read',
    operationId: 'getLogWitnesses',
    summary: 'Show the witnesses, and how many of them can still be lost',
    response: { 200: WitnessesResource },
    handler: async () => {
      const { database, transparency, keyRings, roster } = context;
      const newest = await selectNewestCheckpoint(database, { cosigned: true });
      const needed = await transparency?.witnessSet(database, newest?.size ?? 0);
      const isAlive = (agent: string): boolean => roster.isAlive(agent);
      const hasRootKey = findRootKey(context) !== null;
      return measureWitnesses(needed?.policies ?? [], keyRings.ring, isAlive, { hasRootKey });
    },
  });
}

function tiebreakRoutes(app: Router, context: ApiContext): void {
  const { database, transparency } = context;
  async function show(): Promise<TiebreakResource> {
    if (transparency === null) throw noLog();
    const newest = await selectNewestCheckpoint(database, { cosigned: true });
    const tied = await selectTied(database);
    return {
      cosignedKeyring: await transparency.coveredVersion(database, newest?.size ?? 0),
      tied: tied && { size: tied.size, note: addSignatureLines(tied.note, tied.lines) },
    };
  }
  const api = endpoints(app, 'log');
  api.get('/v1/log/tiebreak', {
    scope: 'read',
    operationId: 'getLogTiebreak',
    summary: 'Get the checkpoint that waits for the root’s tiebreaker',
    response: { 200: TiebreakResource },
    handler: show,
  });
  api.post('/v1/log/tiebreak', {
    scope: 'keys:write',
    operationId: 'breakLogTie',
    summary: 'Add the tiebreaker’s cosignature to that checkpoint',
    body: TiebreakInput,
    response: { 200: TiebreakResource },
    handler: async ({ body, actor }) => {
      if (transparency === null) throw noLog();
      await completeTied(body, actor, transparency, context);
      return show();
    },
  });
}

function gapRoute(app: Router, context: ApiContext): void {
  // Every search hears the witnesses' answers to all the others.
  const search = coalesce(() => {
    if (context.transparency === null) throw noLog();
    return findGap(context, context.transparency);
  });
  endpoints(app, 'log').post('/v1/log/gap', {
    scope: 'keys:write',
    operationId: 'findLogGap',
    summary: 'Ask the witnesses what a restored log lacks',
    description:
      'Stores the incident records that they give back, and returns the statement of missing entries for the root to sign.',
    response: { 200: LogGapResource },
    handler: () => stopHolding().then(search),
  });
  endpoints(app, 'log').post('/v1/log/moved-starts', {
    scope: 'keys:write',
    operationId: 'declareMovedStarts',
    summary: 'Declare the starts that late results have moved past a signed failure',
    description:
      'Signs a note with the true start into each such incident, so that the audit passes.',
    response: { 200: MovedStartsResource },
    handler: async ({ actor }) => {
      if (context.transparency === null) throw noLog();
      await stopHolding();
      return { declared: await declareMovedStarts(context, actor) };
    },
  });
}

/** A document that is logged but no longer stored is an expired batch. */
async function missing(db: Queryable, digest: string): Promise<TrustMonitorError> {
  const isLogged = (await selectLogIndexes(db, [digest])).size > 0;
  if (!isLogged) return new TrustMonitorError('not_found', 'no such document is logged');
  return new TrustMonitorError('gone', 'the batch has expired', {
    hint: 'Its leaf stays in the log. TM_RETENTION_RAW_DAYS says how long batches are kept.',
  });
}

/** Exactly the requested width of a tile; null if the log is not that long yet. */
async function tileBytes(db: Queryable, path: string): Promise<Uint8Array | null> {
  const { level, index, width } = requireTilePath(path);
  if (level === 'entries') {
    const entries = await selectLogEntries(db, index * TILE_WIDTH, width);
    return entries.length === width ? formatEntries(entries.map(({ body }) => body)) : null;
  }
  const tiles = await selectTiles(db, [{ level, index, width }]);
  const hashes = tiles.get(tileKey(level, index));
  if (hashes === undefined || hashes.length < width * HASH_BYTES) return null;
  return hashes.subarray(0, width * HASH_BYTES);
}

function requireTilePath(path: string): ReturnType<typeof parseTilePath> {
  try {
    return parseTilePath(path);
  } catch (cause) {
    throw new TrustMonitorError('not_found', 'the path is not a tile path', { cause });
  }
}
