/** What the console's forms send, and that the server accepts it. */
import {
  CheckInput,
  checkKindOf,
  completeMonitor,
  monitorInputParser,
} from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { checkOf } from '../../src/model/written.ts';
import { pathTo, schemasAt } from '../../src/monitor-editor/yaml-completion.ts';
import {
  ONE_OFF_KINDS,
  EMPTY,
  KINDS,
  applyDraft,
  changedDraft,
  checkOfDraft,
  cloneOf,
  draftOf,
  defaultPort,
} from '../../src/model/draft.ts';
import { withFields } from '../../src/model/fields.ts';
import { withRecipients } from '../../src/model/alerts.ts';
import { moveGroup, moveTo, shownGroups, withoutRule } from '../../src/status-pages/page-draft.ts';
import { authOf, httpWith, writtenAuth } from '../../src/monitor-editor/http-options.ts';
import { isTyping } from '../../src/model/keys.ts';
import { stepTimes } from '../../src/monitor-page/step-times.ts';
import {
  bodyOf,
  methodOf,
  moved,
  newStep,
  stepsOf,
  writtenBody,
  writtenSaves,
} from '../../src/model/steps.ts';

const validated = (written: unknown) => completeMonitor(monitorInputParser.parse(written));

describe('the editor', () => {
  const written = {
    id: 'shop',
    name: 'Shop',
    url: 'https://shop.example/',
    interval: '10s',
    regions: ['eu-*'],
    assertions: ['status == 200'],
    slo: { target: 99.9, window: '7d' },
    http: { method: 'HEAD' },
    confirm: { rounds: 3 },
  };

  test('edits the lines of warn, and keeps those written as objects', () => {
    const warned = { ...written, warn: ['latency < 1s'] };
    const draft = draftOf(warned);
    const edited = applyDraft(warned, { ...draft, warn: `${draft.warn}\ncert.daysLeft > 30` });
    expect(edited['warn']).toEqual(['latency < 1s', 'cert.daysLeft > 30']);
    expect(() => validated(edited)).not.toThrow();
    expect(applyDraft(warned, { ...draft, warn: '' })).not.toHaveProperty('warn');
    const objects = {
      ...written,
      warn: [{ subject: 'latency', phase: 'total', op: '<', value: 800 }],
    };
    expect(applyDraft(objects, draftOf(objects))['warn']).toEqual(objects.warn);
  });

  test('preserves fields that the form lacks and omits defaults', () => {
    const draft = draftOf(written);
    expect(applyDraft(written, draft)).toEqual(written);
    const changed = applyDraft(written, { ...draft, interval: '30s', quorum: '2', slo: '99.99' });
    expect(changed).toMatchObject({ quorum: 2, slo: { target: 99.99, window: '7d' } });
    expect('interval' in changed).toBe(false);
    expect(applyDraft(written, { ...draft, slo: '', regions: ' ' })).not.toHaveProperty('slo');
    const tcp = applyDraft(written, { ...draft, type: 'tcp', target: 'db.example', port: '5432' });
    expect(tcp).toMatchObject({ type: 'tcp', host: 'db.example', port: 5432 });
    expect('url' in tcp).toBe(false);
  });

  test('drops the options of the former type', () => {
    const http = { ...written, assertions: [], expected_status: 200, evidence: {} };
    const ping = applyDraft(http, { ...draftOf(http), type: 'icmp', target: 'shop.example' });
    expect(validated(ping).check).toMatchObject({ type: 'icmp', host: 'shop.example' });
  });

  test('shows the timeout in force, which follows the interval until it is set', () => {
    const quick = draftOf({ ...written, interval: '5s' });
    expect(quick.timeout).toBe('5s');
    expect(applyDraft(written, quick)).not.toHaveProperty('timeout');
    expect(changedDraft(quick, { interval: '1m' }).timeout).toBe('10s');
    expect(changedDraft({ ...quick, timeout: '2s' }, { interval: '1m' }).timeout).toBe('2s');
  });

  test('reads a field under its second name', () => {
    const second = { endpoint: written.url };
    expect(applyDraft(second, draftOf(second))).toEqual({ url: written.url });
  });

  test('tests all that changes the verdict', () => {
    const closed = { type: 'tcp', host: 'db.example', port: 23, expect: 'down', ipFamily: 'ipv6' };
    expect(checkOf({ ...closed, name: '', interval: '5s' }, null)).toEqual({
      ...closed,
      timeout: '5s',
    });
  });

  test('creates and edits a heartbeat without target or regions', () => {
    const draft = { ...EMPTY, name: 'Backup', type: 'heartbeat', period: '1d' };
    const made = applyDraft(
      {},
      { ...draft, regions: 'eu-*', quorum: 'all', assertions: 'loss < 1' },
    );
    expect(made).toEqual({ name: 'Backup', type: 'heartbeat', heartbeat: { period: '1d' } });
    expect(validated(made).check).toMatchObject({ heartbeat: { periodMs: 86_400_000 } });
    const changed = applyDraft(made, { ...draftOf(made), grace: '2h' });
    expect(changed['heartbeat']).toEqual({ period: '1d', grace: '2h' });
    expect(draftOf(changed)).toMatchObject({ period: '1d', grace: '2h', target: '' });
    validated(changed);
    const asked = applyDraft(changed, {
      ...draftOf(changed),
      type: 'http',
      target: 'https://x.example',
    });
    expect(asked).toEqual({ name: 'Backup', url: 'https://x.example' });
  });

  test.each(KINDS)('produces a valid monitor: %s', (type) => {
    const target =
      type === 'http' || type === 'journey' || type === 'browser'
        ? 'https://x.example'
        : type === 'websocket'
          ? 'wss://x.example'
          : type === 'plugin'
            ? 'mysql'
            : 'x.example';
    const port = defaultPort(type) === null ? '5432' : '';
    const draft = changedDraft(EMPTY, { name: 'It', type, target, port, period: '1h' });
    // The form writes a composite's members without the draft.
    const before = type === 'composite' ? { type, members: ['web-1', 'web-2'] } : {};
    expect(checkKindOf(validated(applyDraft(before, draft)).check)).toBe(checkKindOf({ type }));
  });

  test('derives a one-off check, and clones under a new name', () => {
    expect(Object.keys(checkOf(written, null)).toSorted()).toEqual([
      'assertions',
      'http',
      'regions',
      'url',
    ]);
    expect(checkOf(written, 'shop')).toEqual({ ...checkOf(written, null), secretsOf: 'shop' });
    expect(cloneOf(written)).toMatchObject({ name: 'Shop (copy)', http: { method: 'HEAD' } });
    expect('id' in cloneOf(written)).toBe(false);
    expect(cloneOf({ ...written, enabled: false })).not.toHaveProperty('enabled');
    expect(applyDraft({}, { ...EMPTY, name: 'x', target: 'https://x.example' })).toEqual({
      name: 'x',
      url: 'https://x.example',
    });
  });
});

test('headers and authentication keep stored secrets and omit empty blocks', () => {
  const stored = { secretRef: 'http.auth' };
  const http = {
    headers: { accept: 'text/html' },
    auth: { basic: { username: 'ada', password: stored } },
  };
  const auth = authOf(http);
  expect(auth).toEqual({ kind: 'basic', username: 'ada', secret: stored });
  expect(httpWith(http, { auth: writtenAuth(auth) })).toEqual(http);
  const bearer = writtenAuth({ kind: 'bearer', username: '', secret: 'abc' });
  const written = { name: 'x', url: 'https://x.example', http: httpWith(http, { auth: bearer }) };
  expect(validated(written).check).toMatchObject({ http: { auth: { scheme: 'bearer' } } });
  expect(
    httpWith({ auth: bearer }, { auth: writtenAuth({ ...auth, kind: 'none' }) }),
  ).toBeUndefined();
});

test('toggling a channel preserves the settings of the others', () => {
  const slow = { notify: 'ops', after: '5m' };
  expect(withRecipients([slow], ['ops', 'phone'])).toEqual([slow, { notify: 'phone' }]);
  expect(withRecipients([slow], [])).toEqual([]);
});

test('YAML completion uses the schema at the cursor', () => {
  const lines = [
    ...['name: x', 'http:', '  auth:', '    basic:', '      '],
    ...['alerts:', '- notify: ops', '  ', '- ', 'slo:', '  '],
  ];
  expect([4, 7, 8, 10, 5].map((at) => pathTo(lines, at).join(' '))).toEqual([
    ...['http auth basic', 'alerts -', 'alerts -', 'slo', ''],
  ]);
  const keysAt = (path: string[]) =>
    schemasAt(path).flatMap(({ properties = {} }) => Object.keys(properties));
  expect(keysAt(['http', 'auth', 'basic'])).toEqual(['username', 'password']);
  expect(keysAt(['alerts', '-'])).toContain('remindEvery');
  expect(keysAt([])).toContain('url');
  expect(schemasAt(['http', 'method'])[0]?.enum).toContain('HEAD');
});

test('shortcuts ignore typing in the YAML editor, which is in a shadow root', () => {
  const element = (isContentEditable: boolean) => ({ isContentEditable, matches: () => false });
  const host = element(false);
  expect(isTyping({ composedPath: () => [element(true), host] })).toBe(true);
  expect(isTyping({ composedPath: () => [host] })).toBe(false);
});

test('a one-off check supports every type and the given regions', () => {
  // A journey has steps to fill in: it is run from the editor.
  const kinds = CheckInput.properties.type.enum.filter((kind) => kind !== 'journey');
  expect(ONE_OFF_KINDS.map(([kind]) => kind).toSorted()).toEqual([...kinds].toSorted());
  const smtp = { ...EMPTY, type: 'smtp', target: 'mx.example', regions: 'eu-*, us-east' };
  expect(checkOfDraft({ ...smtp, assertions: 'latency < 1s' })).toEqual({
    type: 'smtp',
    host: 'mx.example',
    regions: ['eu-*', 'us-east'],
    assertions: ['latency < 1s'],
  });
});

describe('a status page that is edited in place', () => {
  const member = (monitor: string) => ({
    monitor,
    name: monitor,
    group: null,
    labels: {},
    state: 'up' as const,
  });
  const all = ['a', 'b', 'c'].map(member);
  const groups = [
    { name: 'First', select: { monitors: ['a'] } },
    { name: 'Second', select: { monitors: ['b'] } },
    { name: 'Rest', select: { monitors: ['*'] } },
  ];
  const shown = (of: typeof groups) =>
    shownGroups(of, all).map(({ members }) => members.map(({ monitor }) => monitor).join(''));

  test('shows each monitor once, and moves it from group to group', () => {
    expect(shown(groups)).toEqual(['a', 'b', 'c']);
    expect(shown(moveTo(groups, member('a'), 1) as typeof groups)).toEqual(['', 'ba', 'c']);
    // An unlisted monitor falls to the rule.
    expect(shown(moveTo(groups, member('a'), null) as typeof groups)).toEqual(['', 'b', 'ac']);
    expect(shown(moveGroup(groups, 2, -1) as typeof groups)).toEqual(['a', 'bc', '']);
  });

  test('moves a monitor to the place of another', () => {
    const one = [{ name: 'All', select: { monitors: ['c', 'a', 'b'] } }];
    const drop = (id: string, on: string) =>
      shown(moveTo(one, member(id), 0, member(on)) as typeof groups);
    expect([shown(one), drop('b', 'c'), drop('c', 'a'), drop('a', 'a')].flat()).toEqual([
      'cab',
      'bca',
      'acb',
      'cab',
    ]);
  });

  test('converts a rule to a list of monitors', () => {
    const [, , rest] = shownGroups(groups, all);
    expect(withoutRule(groups, 2, rest!)[2]).toEqual({ name: 'Rest', select: { monitors: ['c'] } });
  });
});

test('steps of a journey are moved, and keep their JSON, values and unknown fields', () => {
  const [first] = stepsOf(applyDraft({}, { ...EMPTY, name: 'x', type: 'journey' }));
  expect(first).toEqual({ name: 'Step 1', request: { url: 'https://' } });
  const login = { name: 'a', timeout: '1s', request: { url: 'https://x.example/in' } };
  expect(newStep([login])).toEqual({ name: 'Step 2', request: { url: 'https://x.example/' } });
  expect(moved(['a', 'b', 'c'], 2, 0)).toEqual(['c', 'a', 'b']);
  expect(withFields(login, { save: writtenSaves('t: json($.t)\n') })).toEqual({
    ...login,
    save: { t: 'json($.t)' },
  });
  const sent = withFields(login.request, writtenBody('{"a": {"secretRef": "x"}}'));
  expect([methodOf(login.request), methodOf(sent)]).toEqual(['GET', 'POST']);
  expect(writtenBody(bodyOf(sent))).toEqual({ json: { a: { secretRef: 'x' } }, body: undefined });
  expect(writtenBody('{"a": ')).toEqual({ json: undefined, body: '{"a": ' });
});

test('the step chart has a column per check, including steps not reached', () => {
  const phases = { totalUs: 5 };
  const vote = { v: 2, final: true, phases, selfCheck: { loopDelayUs: 0 } };
  const round = (id: string, ...names: string[]) => ({
    id,
    closedAt: id,
    results: [{ result: { ...vote, steps: names.map((name) => ({ name, phases })) } }],
  });
  const { rows, longestUs } = stepTimes([round('2', 'a'), round('1', 'a', 'b')] as never);
  expect(longestUs).toBe(5);
  expect(rows.map(({ name, columns }) => [name, columns.map((one) => one.phases)])).toEqual([
    ['a', [phases, phases]],
    ['b', [phases, null]],
  ]);
});
