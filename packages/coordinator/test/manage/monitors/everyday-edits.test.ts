/** Schedules in bulk, clones, and a rotation's file. */
import type { BulkResult, Problem } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { change, dailyTurns, idle } from '../../support/gaps.ts';
import { testNetwork } from '../../support/network.ts';
import { invite, joined } from '../../support/people.ts';
import { applyFile } from '../../support/references.ts';

const network = await testNetwork();
await network.start();
const { api } = network;

const put = (path: string, body: object) => change(api, 'PUT', `/v1/${path}`, body);
const bulk = (body: object, by = api) =>
  by.call<BulkResult & Problem>('POST', '/v1/bulk', { body });

test('a bulk edit sets interval, timeout and regions, for all or none', async () => {
  await put('monitors/fast', idle('fast', { http: { auth: { bearer: { secret: 'sesame' } } } }));
  await put('monitors/slow', idle('slow', { timeout: '40s' }));
  await put('monitors/job', { name: 'job', type: 'heartbeat', heartbeat: { period: '1d' } });
  const editor = await api.withScopes('monitors:read', 'monitors:write');
  const set = async (more: object) =>
    (await bulk({ ids: ['fast', 'job', 'slow'], action: 'set-schedule', ...more }, editor)).body;
  expect((await set({})).detail).toContain('needs interval, timeout, regions or confirm');
  expect((await set({ interval: '30s' })).detail).toMatch(
    /^monitor slow: .*longer than the interval/,
  );
  expect((await set({ regions: ['mars'], dryRun: true })).code).toBe('monitor.unknown_region');
  expect((await api.monitor('fast')).revision).toBe(1);
  const schedule = { interval: '5m', timeout: '20s', regions: ['eu', 'us'] };
  expect(await set(schedule)).toMatchObject({ matched: 3, changed: 2 });
  expect((await api.monitor('fast')).spec).toMatchObject(schedule);
  expect((await set(schedule)).changed).toBe(0);
});

test('a clone keeps the secrets that an edit would keep', async () => {
  await put('monitors/vault', idle('vault', { http: { auth: { bearer: { secret: 'sesame' } } } }));
  const { spec } = await api.monitor('vault');
  const editor = await api.withScopes('monitors:read', 'monitors:write');
  const clone = (more: object, by = editor) =>
    by.call('POST', '/v1/monitors?secretsOf=vault', { body: { ...spec, ...more } });
  expect((await clone({ id: 'twin' })).status).toBe(201);
  await put('monitors/twin', {
    ...spec,
    id: 'twin',
    http: { auth: { bearer: { secret: 'sesame' } } },
  });
  expect((await api.monitor('twin')).revision).toBe(1);
  const elsewhere = { id: 'elsewhere', url: 'https://elsewhere.example/' };
  expect((await clone(elsewhere)).body.detail).toMatch(/^\/url changes, so the secret/);
  expect((await clone(elsewhere, api)).status).toBe(201);
  await put('teams/other', { selector: { groups: ['Other'] } });
  const stranger = await joined(api, 'sam@example.com', { role: 'editor', team: 'other' });
  expect((await clone({ id: 'theirs', group: 'Other' }, stranger)).status).toBe(404);
});

test('a file that hands a rotation over names both people', async () => {
  const people = ['ada', 'ben', 'cy'].map((name) => `${name}@example.com`);
  for (const email of people) await invite(api, email, { role: 'responder' });
  const note = async (some: string[]) =>
    (await applyFile(api, { monitors: [], rotations: [dailyTurns('primary', some)] })).pagingNotes;
  expect(await note(people)).toBeUndefined();
  expect(await note(people.slice(0, 2))).toBeUndefined();
  expect(await note(people.slice(1))).toEqual([
    'On call in primary changes at once, from ada@example.com to ben@example.com.',
  ]);
  // Somebody who is put first does not take the present turn.
  expect(await note(people)).toBeUndefined();
  expect(await api.get('/v1/on-call')).toMatchObject({
    data: [{ now: { people: [{ email: people[1] }] } }],
  });
});
