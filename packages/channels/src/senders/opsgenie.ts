/** Opsgenie and Jira Service Management: alerts are created and closed by alias. */
import { setTimeout as sleep } from 'node:timers/promises';
import { timeLimit } from '@trustmonitor/timeouts';
import type { Attempt, Deliver } from '../channel.ts';
import type { Story } from '../story.ts';
import { parseObject, postAll, under, type Post } from '../post.ts';
import { sendToPager } from '../reopening.ts';
import { cut, linesOf, oneLine } from '../text.ts';

const OPSGENIE_API = 'https://api.opsgenie.com';
/** https://developer.atlassian.com/cloud/jira/service-desk-ops/rest/v1/api-group-integration-events/ */
const JSM_API = 'https://api.atlassian.com/jsm/ops/integration';
/** https://docs.opsgenie.com/docs/alert-api */
const MAX = {
  message: 130,
  alias: 512,
  description: 15_000,
  entity: 512,
  note: 25_000,
  source: 100,
};
const PRIORITY = { critical: 'P1', error: 'P2', warning: 'P3', info: 'P5' } as const;
const REOPENED = 'Its acknowledgement has ended, so it is opened again';
const PROCESSING = { withinMs: 5_000, pollMs: 250 };

export const deliverOpsgenie: Deliver<'opsgenie' | 'jsm'> = (channel, message, attempt) => {
  const api = channel.apiUrl ?? (channel.type === 'jsm' ? JSM_API : OPSGENIE_API);
  const headers = { authorization: `GenieKey ${channel.apiKey}` };
  const { fromName } = attempt;
  const source = cut(oneLine(fromName ?? 'TrustMonitor'), MAX.source);
  const tags = [...(fromName === undefined ? ['trustmonitor'] : []), ...(channel.tags ?? [])];
  const send = (requests: readonly AlertRequest[], more: Pick<Post, 'judge'> = {}) =>
    postAll(
      requests.map(({ path, body }) => ({
        url: under(api, path),
        body: { ...body, source },
        headers,
        isIdempotent: true,
        ...more,
      })),
      attempt,
    );
  return sendToPager(message, {
    async close(keys) {
      const urls: string[] = [];
      const requests = keys.map((key) => actOn(key, 'close', REOPENED));
      const delivery = await send(requests, {
        judge({ text }) {
          const { requestId: id } = parseObject(text);
          if (typeof id === 'string')
            urls.push(under(api, `/v2/alerts/requests/${encodeURIComponent(id)}`));
          return null;
        },
      });
      if (delivery.ok) await awaitProcessing(urls, headers, attempt);
      return delivery;
    },
    send: (stories) => send(stories.flatMap((story) => requestsOf(story, tags))),
  });
};

/**
 * Requests are only queued, and an alert that is created before the old one is closed would be its duplicate. Their
 * status is 404 until then. A key may lack the right to read it, which must not cost the page.
 */
async function awaitProcessing(
  urls: readonly string[],
  headers: Readonly<Record<string, string>>,
  { client, signal: stop }: Attempt,
): Promise<void> {
  const signal = timeLimit(PROCESSING.withinMs, stop);
  const isProcessed = async (url: string): Promise<boolean> => {
    const reply = await client.request(url, { headers, signal });
    reply.discard();
    return reply.ok;
  };
  for (const url of urls)
    while (!signal.aborted && !(await isProcessed(url).catch(() => false)))
      await sleep(PROCESSING.pollMs);
}

interface AlertRequest {
  readonly path: string;
  readonly body: object;
}

const actOn = (
  key: string,
  action: 'acknowledge' | 'close' | 'notes',
  note: string,
): AlertRequest => ({
  path: `/v2/alerts/${encodeURIComponent(cut(key, MAX.alias))}/${action}?identifierType=alias`,
  body: { note: cut(oneLine(note), MAX.note) },
});

/** One for each alert. A test opens one and closes it. */
function requestsOf(story: Story, tags: readonly string[]): AlertRequest[] {
  return story.keys.flatMap((key) => {
    const alias = cut(key, MAX.alias);
    const create = { path: '/v2/alerts', body: alertOf(story, alias, tags) };
    const close = actOn(key, 'close', story.title);
    if (story.alert === 'close') return [close];
    if (story.alert === 'acknowledge') return [actOn(key, 'acknowledge', story.title)];
    if (story.alert === 'pulse') return [create, close];
    // An open alert only counts a repeat, and keeps its text. So news without a page, such as a new member of its group, is a note.
    const news = [story.title, ...story.facts.map(({ label, value }) => `${label}: ${value}`)];
    return story.isQuiet ? [create, actOn(key, 'notes', news.join('. '))] : [create];
  });
}

function alertOf(story: Story, alias: string, tags: readonly string[]): object {
  const title = oneLine(story.title);
  return {
    message: cut(title, MAX.message),
    alias,
    description: cut([title, '', ...linesOf(story)].join('\n'), MAX.description),
    details: { since: story.since, subject: story.subject },
    entity: cut(story.subject, MAX.entity),
    priority: PRIORITY[story.severity],
    tags: tags.slice(0, 20),
  };
}
