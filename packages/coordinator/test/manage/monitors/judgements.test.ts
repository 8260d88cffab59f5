/** Stricter judgements are on for new monitors, and stay off for stored ones until somebody decides. */
import type { MonitorResource, PlanResult } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork([{ agent: 'eu-1', region: 'eu', group: 'a' }]);
await network.start();
const { api, sql } = network;

const OFF_IN_JOBS = ['wholeBody', 'rateLimit', 'botChallenge'];
const OFF = [...OFF_IN_JOBS, 'regionalOutage'];
const paused = (id: string) => ({ id, url: 'https://shop.example/', enabled: false });
const send = async (path: string, body: object) =>
  (await api.call<PlanResult>('POST', path, { body })).body;

/** As a release stored it that knew no judgement. */
async function storeEarlier(id: string): Promise<void> {
  await send('/v1/apply', { monitors: [paused(id)] });
  await sql.rows(`update monitor_revision set judgements = '{}' where monitor = '${id}'`);
}

test('a file leaves a stored monitor as it is, and is offered what a new one gets', async () => {
  await storeEarlier('old');
  const monitors = ['new', 'old'].map((id) => paused(id));
  const { changes, offers } = await send('/v1/apply', { monitors });
  expect(changes.map(({ action }) => action)).toEqual(['create', 'unchanged']);
  expect(offers).toMatchObject(OFF.map((judgement) => ({ judgement, monitors: ['old'] })));
  expect(await api.monitor('new')).not.toHaveProperty('lenient');
});

test('what a file decides is not offered, and a monitor outweighs the defaults', async () => {
  await storeEarlier('decided');
  const { changes, offers } = await send('/v1/plan', {
    defaults: { strict: { wholeBody: true, rateLimit: true } },
    monitors: [{ ...paused('decided'), strict: { rateLimit: false } }],
  });
  expect(changes[0]?.fields).toEqual([{ field: 'strict.wholeBody', before: false, after: true }]);
  expect(offers?.map(({ judgement }) => judgement)).toEqual(['botChallenge', 'regionalOutage']);
});

test('edits keep what is off, and agents are told', async () => {
  await storeEarlier('edited');
  const patch = async (body: object) =>
    (
      await api.call<MonitorResource>('PATCH', '/v1/monitors/edited', {
        body,
        headers: { 'if-match': '*' },
      })
    ).body.lenient;
  expect((await api.create('edited')).lenient).toEqual(OFF);
  expect((await network.agent('eu-1').nextJob('edited')).lenient).toEqual(OFF_IN_JOBS);
  expect(await patch({ enabled: false })).toEqual(OFF);
  expect(await patch({ strict: { wholeBody: true } })).toEqual(OFF.slice(1));
  // The previous release reads these rows too.
  expect(await sql.count('monitor_revision', "definition ? 'lenient'")).toBe(0);
  expect(await patch({ strict: true })).toBeUndefined();
});

test('HTTP/2 without TLS is refused behind a proxy', async () => {
  const http = { version: '2', proxy: 'http://proxy.example:3128' };
  const proxied = { url: 'http://shop.example/', enabled: false, http };
  await expect(api.create('proxied', proxied)).rejects.toThrow('/http/version cannot be 2');
});
