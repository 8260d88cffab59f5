/**
 * PagerDuty, Events API v2: alerts are triggered, acknowledged and resolved under the incident's id.
 */
import type { OpenedChannel } from '@trustmonitor/protocol';
import type { Deliver } from '../channel.ts';
import { listAllFacts, type Story } from '../story.ts';
import { postAll, under } from '../post.ts';
import { sendToPager } from '../reopening.ts';
import { cut, oneLine, plainUrl } from '../text.ts';

const EVENTS = 'https://events.pagerduty.com';
/** https://developer.pagerduty.com/docs/events-api-v2/trigger-events */
const MAX = { summary: 1_024, source: 255, detail: 4_000 };

export const deliverPagerduty: Deliver<'pagerduty'> = (channel, message, attempt) => {
  const url = under(channel.apiUrl ?? EVENTS, '/v2/enqueue');
  const client = attempt.fromName ?? 'TrustMonitor';
  const enqueue = (events: readonly object[]) =>
    postAll(
      events.map((body) => ({ url, body, isIdempotent: true })),
      attempt,
    );
  return sendToPager(message, {
    close: (keys) =>
      enqueue(keys.map((key) => ({ ...address(key, channel), event_action: 'resolve' }))),
    send: (stories) => enqueue(stories.flatMap((story) => eventsOf(story, channel, client))),
  });
};

const address = (key: string, { routingKey }: OpenedChannel<'pagerduty'>) => ({
  routing_key: routingKey,
  dedup_key: cut(key, 255),
});

/** One event for each alert. A test opens one and closes it. */
function eventsOf(story: Story, channel: OpenedChannel<'pagerduty'>, client: string): object[] {
  return story.keys.flatMap((key) => {
    const event = address(key, channel);
    const trigger = { ...event, event_action: 'trigger', client, ...triggerOf(story) };
    const resolve = { ...event, event_action: 'resolve' };
    if (story.alert === 'close') return [resolve];
    if (story.alert === 'acknowledge') return [{ ...event, event_action: 'acknowledge' }];
    return story.alert === 'pulse' ? [trigger, resolve] : [trigger];
  });
}

function triggerOf(story: Story): object {
  const { title, lead, links, severity, subject, since } = story;
  const details = [
    ...(lead === '' ? [] : [{ label: 'Details', value: lead }]),
    ...listAllFacts(story),
  ].map(({ label, value }) => [label, cut(oneLine(value), MAX.detail)] as const);
  return {
    payload: {
      summary: cut(oneLine(title), MAX.summary),
      source: cut(subject, MAX.source),
      severity,
      timestamp: since,
      class: 'availability',
      custom_details: Object.fromEntries(details),
    },
    links: links.map(({ label, url }) => ({ href: plainUrl(url), text: label })),
  };
}
