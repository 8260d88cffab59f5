/** The events that a team may see: those of its monitors, and those of the regions that it may use. */
import type { Queryable } from '../../platform/store/database.ts';
import { listHiddenRegions, type Reach } from '../../platform/teams/index.ts';
import type { EventSource, NumberedEvent } from './feed.ts';

/**
 * Each batch is held against the monitors as they are then, so one that leaves the team is not shown
 * again. After `onFailure` nothing more is sent: the client reconnects and misses nothing.
 */
export function limitedFeed(
  feed: EventSource,
  db: Queryable,
  reach: Reach,
  onFailure: () => void,
): EventSource {
  const within = async (events: readonly NumberedEvent[]): Promise<NumberedEvent[]> => {
    const named = events.flatMap(({ event }) => ('monitor' in event ? event.monitor : []));
    const own = await reach.among(db, [...new Set(named)]);
    const isAnyRegional = events.some(({ event }) => event.type.startsWith('region.'));
    const hidden = isAnyRegional ? await listHiddenRegions(db, reach) : new Set();
    return events.filter(({ event }) => {
      if ('monitor' in event) return own.has(event.monitor);
      // A new key ring tells that regions or agents have changed, and names none.
      if ('resource' in event) return event.kind === 'keyring';
      return event.type.startsWith('region.') && 'region' in event && !hidden.has(event.region);
    });
  };
  return {
    position: () => feed.position(),
    keeps: (seq) => feed.keeps(seq),
    readFrom: async (from, to) => {
      const { events, next } = await feed.readFrom(from, to);
      return { events: await within(events), next };
    },
    listen: (from, listener) => {
      let sent: Promise<void> = Promise.resolve();
      return feed.listen(from, (events) => {
        sent = sent.then(async () => listener(await within(events)));
        sent.catch(onFailure);
      });
    },
  };
}
