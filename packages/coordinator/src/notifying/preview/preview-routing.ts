/** Runs the router on an imagined alert. Nothing is stored or sent. */
import { ruleOf } from '@trustmonitor/alerting';
import {
  firstDelayMs,
  forecast,
  isListener,
  isResponder,
  listPages,
  type Receiver,
} from '@trustmonitor/alerting/routing';
import {
  completeRouting,
  formatTimestamp,
  parseTimestamp,
  type RoutingPreview,
  type RoutingPreviewInput,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { OTHER_CHANNEL, type Reach } from '../../platform/teams/index.ts';
import { selectFailingChannels } from '../../recipients/channels/deliveries-table.ts';
import { selectRoutingState } from '../../messages/alerts-table.ts';
import { loadPeople, type Person } from '../../recipients/on-call/people.ts';
import { selectRotations } from '../../recipients/on-call/rotations-table.ts';
import { isColleague, listUnreached } from '../../recipients/on-call/unreached.ts';
import { readRouting } from '../routing/config.ts';
import { readCovers } from '../routing/postgres-store.ts';
import { requireRecipients } from '../routing/routing.ts';
import { imagineAlert } from './imagine.ts';
import { CompositeReader } from '../../platform/store/composites.ts';
import { readWatchingComposites } from '../routing/composites.ts';
import { selectCompositeIds } from '../../platform/store/composite-rules.ts';
import { selectChannelNames } from '../../platform/store/channels.ts';

export async function previewRouting(
  db: Queryable,
  input: RoutingPreviewInput,
  reach: Reach,
  nowMs: number,
): Promise<RoutingPreview> {
  const { routing, at } = input;
  const atMs = at === undefined ? nowMs : parseTimestamp(at);
  if (routing !== undefined && reach.isLimited)
    throw reach.refusal('routing rules concern all teams', '/routing');
  const tree = routing && completeRouting(routing);
  if (routing !== undefined) await requireRecipients(db, routing);
  const { facts, notRaised = null } = await imagineAlert(db, input, reach, atMs);
  if (notRaised !== null) return { notRaised, recipients: [] };

  // The outages of other monitors count, because this one may depend on them.
  const { alerts } = await selectRoutingState(db);
  const others = [...(at === undefined ? alerts : [])].filter(
    ([, { facts: other }]) => other.kind === 'incident' && other.monitor?.id !== facts.monitor?.id,
  );
  const failed = others.map(([, one]) => one.facts);
  const keys = [
    ...(facts.covers ?? []),
    ...failed.flatMap(({ monitor }) => monitor?.id ?? []),
    ...(await selectCompositeIds(db)),
  ];
  const read = (await readRouting(db, atMs, keys, tree)).configAt(atMs, { alerts: [facts.alerts] });
  // The stored settings of a composite must not replace those that are previewed.
  const subjects = new Map(
    [...read.subjects].map(([id, one]) => [
      id,
      id === facts.monitor?.id ? { ...one, ...facts } : one,
    ]),
  );
  const composites = await readWatchingComposites(db, new CompositeReader(), {
    alerts: [facts, ...failed],
    subjects,
    atMs: nowMs,
  });
  const config = { ...read, subjects, composites, ...(await readCovers(db, [facts, ...failed])) };
  const { receivers, callees } = forecast(facts, config, atMs, { alerts: new Map(others) });
  const people = await loadPeople(db);
  const [rotations, failing] = [await selectRotations(db), await selectFailingChannels(db)];
  const monitor = { teams: facts.monitor?.teams ?? [] };
  const scene = { people, rotations, failing, monitor, atMs, reach };
  const problems = new Set(callees.flatMap(({ name }) => listUnreached(name, scene)));
  const names = await selectChannelNames(db);
  return {
    notRaised,
    ...(problems.size > 0 && { problems: [...problems] }),
    recipients: receivers.map((one) => showReceiver(one, people, reach, names)),
  };
}

function showReceiver(
  receiver: Receiver,
  people: readonly Person[],
  reach: Reach,
  names: ReadonlyMap<string, string>,
): RoutingPreview['recipients'][number] {
  const { channel, hold: suppression } = receiver;
  const owner = people.find(
    (one) => isColleague(reach, one) && one.channels.some(({ id }) => id === channel),
  );
  const againAfterMs = listPages(receiver)
    .slice(1)
    .map((page) => page.afterMs);
  const by = owner?.channels.find(({ id }) => id === channel)?.way;
  const channelName = reach.hasChannel(channel) ? names.get(channel) : undefined;
  return {
    ...(channelName !== undefined && { channelName }),
    channel: owner !== undefined || reach.hasChannel(channel) ? channel : OTHER_CHANNEL,
    person: owner?.name ?? null,
    ...(by !== undefined && { by }),
    rule: ruleOf(receiver),
    ...(isListener(receiver) && { limited: true }),
    afterMs: firstDelayMs(receiver),
    ...(againAfterMs.length > 0 && { againAfterMs }),
    remindEveryMs: isResponder(receiver) ? receiver.remindEveryMs : null,
    held:
      suppression === null || suppression.kind === 'escalation'
        ? null
        : {
            kind: suppression.kind,
            until: suppression.untilMs === null ? null : formatTimestamp(suppression.untilMs),
          },
  };
}
