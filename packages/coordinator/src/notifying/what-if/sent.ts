/** Holds a replay of the present routing against the messages that were really queued. */
import {
  hasOnlyChats,
  readInbox,
  type PastSettings,
  type RoutedPast,
} from '@trustmonitor/alerting';
import type { PastAlert } from './cases.ts';
import type { SentRow } from './past-table.ts';

/** The steps that ask for an answer. Updates and recoveries follow from them. */
export const ASKING_STEPS: readonly string[] = ['opened', 'escalated', 'reminder'];

/** The channels whose messages can be pages. */
export function listPagedChannels(settings: PastSettings, atMs: number): string[] {
  const config = settings.configAt(atMs);
  const countsChats = settings.hadOnlyChats === true || hasOnlyChats(config);
  return [...config.channels].flatMap(([channel, facts]) => {
    const kind = readInbox(channel, facts)?.kind;
    return kind === undefined || (kind === 'chat' && !countsChats) ? [] : channel;
  });
}

/** The rows that the outbox would have. A message about flapping is not its incident's own. */
export function listSent({ messages }: RoutedPast<{ readonly alert: PastAlert }>): SentRow[] {
  return messages.flatMap(({ inbox: { channel }, news }) =>
    news.flatMap(({ item, event }) =>
      item.alert === event?.alert.facts.key && ASKING_STEPS.includes(item.step)
        ? { id: event.alert.id, channel }
        : [],
    ),
  );
}

/** Returns a test of whether an alert went to the same of these channels, equally often. */
export function compareSent(
  real: readonly SentRow[],
  replayed: readonly SentRow[],
  channels: readonly string[],
): (alert: PastAlert) => boolean {
  const [were, are] = [real, replayed].map((rows) =>
    Map.groupBy(
      rows.filter(({ channel }) => channels.includes(channel)),
      ({ id }) => id,
    ),
  );
  const describe = (rows: readonly SentRow[] = []): string =>
    rows
      .map(({ channel }) => channel)
      .toSorted()
      .join();
  return ({ id }) => describe(were?.get(id)) === describe(are?.get(id));
}
