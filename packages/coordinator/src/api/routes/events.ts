/** `GET /v1/events`: streams events as they are committed. */
import { LIVE_EVENT_TYPES, LiveEvent, Slug, Strict } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { limitExceeded } from '../http/rate-and-size-limits.ts';
import { OutStream, sseEvent } from '../http/stream.ts';
import { EventFeed, type EventSource, type NumberedEvent } from '../../publishing/events/feed.ts';
import { reachIn } from '../http/access/teams.ts';
import { VoteSample } from '../../publishing/events/journalled-votes.ts';
import { limitedFeed } from '../../publishing/events/limited-feed.ts';

const HEARTBEAT_MS = 15_000;
/** How long a browser waits before it connects again. */
const RECONNECT_MS = 2_000;

const Query = Strict({
  type: Type.Optional(
    Type.Array(Type.Enum([...LIVE_EVENT_TYPES]), { maxItems: LIVE_EVENT_TYPES.length }),
  ),
  monitor: Type.Optional(Slug),
  sample: Type.Optional(
    Type.Boolean({
      description:
        'Of the votes that only confirm that a monitor is up, send about 200 a second at most. ' +
        'After a reconnection, reload your data.',
    }),
  ),
});

const Headers = Type.Object({
  'last-event-id': Type.Optional(
    Type.String({
      pattern: '^(?:\\d{1,15}-\\d{1,9})?$',
      description: 'The id of the last event received. Missed events are sent first.',
    }),
  ),
});

export function eventRoutes(app: Router, { database, log, settings }: ApiContext): void {
  const limits = settings.apiLimits;
  const whole = new EventFeed(database, log);
  const sampled = new EventFeed(database, log, new VoteSample());
  const streams = new Set<OutStream>();
  app.addHook('preClose', (done) => {
    whole.close();
    sampled.close();
    for (const stream of streams) stream.end();
    done();
  });

  endpoints(app, 'events').get('/v1/events', {
    scope: 'events:read',
    teams: 'filtered',
    operationId: 'streamEvents',
    summary: 'Stream live events',
    description:
      'Server-sent events. If `Last-Event-ID` is too old to resume from, the first event is ' +
      '`stream.reset`: reload your data and keep listening. When the token or the session ' +
      'ends, the last event is `stream.ended`.',
    querystring: Query,
    headers: Headers,
    response: {
      200: {
        description: 'An endless stream',
        content: { 'text/event-stream': { schema: LiveEvent } },
      },
    },
    handler: async (request, reply) => {
      const { query, headers, permission } = request;
      if (streams.size >= limits['event-streams']) {
        throw limitExceeded('event-streams', limits, 'rate.limited');
      }
      const feed = query.sample === true ? sampled : whole;
      const stream = new OutStream();
      streams.add(stream);
      // Register this first, so that the slot is freed even if the code below fails.
      stream.onClose(() => streams.delete(stream));
      stream.endWith(permission, ({ message }) => sseEvent('stream.ended', { reason: message }));
      // The listener reconnects, and then gets the events of its new role.
      permission?.onChange(() => stream.end());
      const lastId = headers['last-event-id'] ?? '';
      const start = await startOf(stream, feed, lastId).catch((error: unknown) => {
        stream.readable.destroy();
        throw error;
      });
      const reach = reachIn(request);
      const source = reach.isLimited
        ? limitedFeed(feed, database, reach, () => stream.end())
        : feed;
      follow(stream, source, start, wanted(query)).catch((error: unknown) => {
        log.warn({ err: error }, 'missed events cannot be read');
        stream.end();
      });
      reply.header('last-event-id', `${start.row}-${start.index}`);
      return stream.send(reply, 'text/event-stream');
    },
  });
}

function wanted({ type, monitor }: Static<typeof Query>): (event: LiveEvent) => boolean {
  return (event) =>
    (type === undefined || type.includes(event.type)) &&
    (monitor === undefined || ('monitor' in event && event.monitor === monitor));
}

/** The event after which a stream starts. */
interface Start {
  readonly row: number;
  readonly index: number;
}

/** An index after every event of a row. */
const ROW_END = 999_999_999;

async function startOf(stream: OutStream, feed: EventFeed, lastId: string): Promise<Start> {
  stream.write(`retry: ${RECONNECT_MS}\n\n`);
  if (lastId !== '') {
    const [row = 0, index = 0] = lastId.split('-').map(Number);
    // A stream that began before the first row has missed nothing that is gone, as long as that row is kept.
    const isFromStart = row === 0 && index === ROW_END;
    if (await feed.keeps(isFromStart ? 1 : row)) return { row, index };
    stream.write(sseEvent('stream.reset', { reason: `event ${lastId} is no longer kept` }));
  }
  return { row: (await feed.position()) - 1, index: ROW_END };
}

/** Replays missed events at the reader's pace, then sends live ones until the stream closes. */
async function follow(
  stream: OutStream,
  feed: EventSource,
  start: Start,
  isWanted: (event: LiveEvent) => boolean,
): Promise<void> {
  const write = ({ id, event }: NumberedEvent): boolean =>
    !isWanted(event) || stream.write(sseEvent(event.type, event, id));
  const isLater = ({ id }: NumberedEvent): boolean => {
    const [row = 0, index = 0] = id.split('-').map(Number);
    return row > start.row || index > start.index;
  };
  let next = start.row;
  for (let to = await feed.position(); next < to && stream.isOpen; to = await feed.position()) {
    const missed = await feed.readFrom(next, to);
    for (const one of missed.events.filter(isLater)) {
      await stream.caughtUp();
      if (!write(one)) return;
    }
    next = missed.next;
    // A slow reader must not skip expired events: it gets `stream.reset` when it reconnects.
    if (next < to && !(await feed.keeps(next - 1))) stream.end();
  }
  // Closed while catching up: a listener added now would leak.
  if (!stream.isOpen) return;
  const stopListening = feed.listen(next, (events) => events.every(write));
  const beat = setInterval(() => stream.write(': still here\n\n'), HEARTBEAT_MS);
  stream.onClose(() => {
    clearInterval(beat);
    stopListening();
  });
}
