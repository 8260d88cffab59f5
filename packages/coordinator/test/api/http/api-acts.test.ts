/** Walks every route that deletes, revokes or ends something. A new one fails here until it has a sample, a review and a readable record. */
import {
  ASK_FIRST,
  CONFIRM_GAPS,
  describeAuditEntry,
  type AuditResource,
} from '@trustmonitor/protocol';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { ACT_AGENTS, actSamples } from '../../support/act-samples.ts';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { readDocument } from '../../support/openapi-document.ts';

const network = await testNetwork(ACT_AGENTS);
await network.start({
  rootKeyFile: join(network.keys.folder, 'root.pem'),
  demoEndFile: join(network.keys.folder, 'demo-end.json'),
});
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

/** In a route's path or summary. */
const TAKES_AWAY =
  /\b(?:delete|remove|removals|revoke|end|cancel|withdraw|resolve|rotate|retire|drain|disable|roles|calendar)\b/i;

/** Routes whose words match, and why they need no review. */
const HARMLESS: Readonly<Record<string, string>> = {
  'POST /v1/demo/retire': '`up` calls it after `/v1/demo/end`, which has the review',
  'POST /v1/deployments/{id}/finish': 'it records what has happened',
  'PUT /v1/account/password': 'the caller’s other sessions end for safety, which is no choice',
  'PUT /v1/monitors/{id}/imported-history': 'an import replaces what an earlier one brought',
  'POST /v1/maintenance/{id}/lease': 'it keeps a window open for a script that is running',
};

const acts = Object.entries((await readDocument(api)).paths).flatMap(([path, methods]) =>
  Object.entries(methods).flatMap(([method, { summary, security }]) => {
    // Other tools and visitors call the public routes.
    const isOurWrite = method !== 'get' && security?.length !== 0;
    const isAct = method === 'delete' || TAKES_AWAY.test(`${path} ${summary}`);
    return isOurWrite && isAct ? `${method.toUpperCase()} ${path}` : [];
  }),
);
const samples = await actSamples(network);

const countChanges = () => sql.count('audit', "actor <> 'system'");

const readHistory = async (query: Record<string, string>) =>
  (await api.get<List<AuditResource>>(`/v1/audit?${new URLSearchParams(query)}`)).data;

/** Of the newest `count` entries, none shows an id for its target, and one names the thing and is found by its words. */
async function expectReadableRecord(count: number, names: string): Promise<void> {
  const entries = (await readHistory({})).filter(({ actor }) => actor !== 'system');
  const records = entries.slice(0, count).map((entry) => {
    const { who, action, target, details } = describeAuditEntry(entry);
    expect(entry.actorKind).toMatch(/^(?:person|token)$/);
    expect(`${action} ${target}`).not.toMatch(/[\da-f]{8}-[\da-f]{4}-|undefined/);
    return { id: entry.id, who, words: [action, target, ...details].join(' ') };
  });
  const named = records.find(({ words }) => words.toLowerCase().includes(names.toLowerCase()));
  expect(named, `${names} in ${JSON.stringify(records)}`).toBeDefined();
  const found = await readHistory({ q: `${named!.who} ${named!.words}`.slice(0, 200) });
  expect(found.map(({ id }) => id)).toContain(named!.id);
}

test('every route that takes something away has a sample', () => {
  expect([...Object.keys(samples), ...Object.keys(HARMLESS)].toSorted()).toEqual(acts.toSorted());
});

test.each(Object.keys(samples))('%s is reviewed first, which changes nothing', async (route) => {
  const { path, body, as = api, names } = await samples[route]!();
  const send = (prefer: string) =>
    as.call(route.split(' ')[0]!, path, { body, headers: { prefer } });
  const before = await countChanges();

  const asked = await send(ASK_FIRST);
  expect(asked, asked.text).toMatchObject({ status: 409, body: { code: 'review.required' } });
  const { question, action, consequences } = asked.body.review!;
  expect(question).toMatch(/^[A-Z].+\?$/);
  expect(question).toContain(names);
  expect(question).toContain(action.split(' ')[0]);
  expect(consequences).not.toEqual([]);
  for (const sentence of consequences) expect(sentence).toMatch(/^(?!.*undefined)\S.+\.$/);
  expect((await send(ASK_FIRST)).body.review?.question).toBe(question);
  expect(await countChanges()).toBe(before);

  // An action that finds nothing left to do is refused, or leaves no record.
  const done = await send(CONFIRM_GAPS);
  expect(done.status, done.text).toBeLessThan(300);
  await expectReadableRecord((await countChanges()) - before, names);
});
