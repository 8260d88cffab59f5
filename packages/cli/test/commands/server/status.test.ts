import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { LOST_REGION, fakeApi, monitor, page, tmWith, type Asked } from '../../support/fake-api.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

describe('status', () => {
  test('fails if the coordinator is not ready', async () => {
    const checks = [{ name: 'database', ok: false, detail: 'gone' }];
    const answer = () => ({ status: 503, body: { status: 'failing', checks } });
    const ran = await tm(['status'], {
      env: { TM_URL: (await fakeApi(answer)).url, TM_TOKEN: 't' },
    });
    expect(ran).toMatchObject({
      code: EXIT.failed,
      stdout: [
        'The states of the monitors cannot be read.',
        'The server needs attention: failing checks (database).',
        '',
        'database  failing: gone\n',
      ].join('\n'),
    });
  });

  test('begins with the monitors that are not up, and bounds them', async () => {
    const since = new Date(Date.now() - 7_230_000).toISOString();
    const regionStates = [{ region: 'eu', state: 'down' as const, since }];
    const down = { verdict: 'down', shown: { state: 'down', reason: 'verdict' } } as const;
    const many = Array.from({ length: 1_000 }, (_, i) => monitor(`m${i}`, down));
    const monitors = [
      monitor('fine'),
      ...many,
      monitor('shop', { ...down, name: 'Shop', regionStates }),
    ];
    const { code, stdout } = await tmWith(['status'], ({ url }) => {
      if (url === '/readyz') return { body: { status: 'ok', checks: [] } };
      if (url.includes('/rounds')) return page();
      return url.startsWith('/v1/monitors') ? page(...monitors) : page();
    });
    const lines = stdout.split('\n');
    expect([code, lines[0]]).toEqual([EXIT.ok, '1001 of 1002 monitors are not up:']);
    expect(lines[2]).toMatch(/^ {2}shop +Shop +down +2 ?h.* it fails from eu$/);
    expect(lines.slice(22, 24)).toEqual([
      '  and 981 more: trustmonitor monitors list --state down',
      'The server is healthy.',
    ]);
    expect(stdout).toMatch(/^monitors +1 up, 1001 down$/m);
  });

  test.each([
    [
      false,
      false,
      'The server needs attention: set-up is not finished (see trustmonitor recovery).',
    ],
    [true, false, 'The server is healthy.'],
    [false, true, 'The server is healthy.'],
  ])('is healthy only after set-up (%s), or as a demo (%s)', async (isFinished, isDemo, line) => {
    const file = { state: 'confirmed', confirmedAt: null, isDemo };
    const recovery = { isFinished, file, deadManSwitch: null, rootKey: 'here' };
    const { code, stdout } = await tmWith(['status'], ({ url }) => {
      if (url === '/readyz') return { body: { status: 'ok', checks: [] } };
      return url === '/v1/recovery' ? { body: recovery } : page();
    });
    expect([code, stdout.split('\n')[1]]).toEqual([EXIT.ok, line]);
  });

  test('takes a duration from the rounds where there is no incident', async () => {
    const round = (verdict: string, minutesAgo: number) => {
      const at = new Date(Date.now() - minutesAgo * 60_000).toISOString();
      const what = { id: '01a296c0-f696-7000-8000-000000000000', monitor: 'shop', revision: 1 };
      const trace = { traceId: 'a'.repeat(32), traceUrl: null };
      return {
        ...what,
        ...trace,
        openedAt: at,
        closedAt: at,
        verdict,
        required: 1,
        members: [],
        votes: [],
      };
    };
    const slow = monitor('shop', {
      verdict: 'degraded',
      shown: { state: 'degraded', reason: 'verdict' },
    });
    const rounds = [
      round('degraded', 60),
      round('degraded', 190),
      round('up', 250),
      round('degraded', 310),
    ];
    const { stdout } = await tmWith(['status'], ({ url }) => {
      if (url === '/readyz') return { body: { status: 'ok', checks: [] } };
      if (url.includes('/rounds')) return page(...rounds);
      return url.startsWith('/v1/monitors') ? page(slow) : page();
    });
    expect(stdout).toMatch(/^1 of 1 monitor is not up:\n.*\n {2}shop .* degraded +3 ?h/);
  });

  test('shows each coordinator of the local stack, and open notices', async () => {
    const checks = [{ name: 'lease', ok: true, detail: 'decides about 8 of 16 shards' }];
    const listOf = (url: string) => (url.startsWith('/v1/notices') ? [LOST_REGION] : []);
    const answerTo = ({ url }: Asked) => ({
      body: url === '/readyz' ? { status: 'ok', checks } : { data: listOf(url), nextCursor: null },
    });
    const { url } = await fakeApi(answerTo);
    const data = await scratchFolder();
    // Nothing listens on port 1.
    const coordinators = [
      { url, pid: 11 },
      { url: 'http://127.0.0.1:1', pid: 12 },
    ];
    // If one coordinator is down, the other is queried.
    for (const order of [coordinators, coordinators.toReversed()]) {
      const [first] = order;
      const stack = { apiUrl: first?.url, coordinators: order, natsUrl: '', pids: {}, demo: null };
      await writeFile(join(data, 'stack.json'), JSON.stringify(stack));
      await writeFile(join(data, 'admin.token'), 'local-token');
      const ran = await tm(['status', '--data', data]);
      expect(ran.code, ran.stderr).toBe(EXIT.ok);
      expect(ran.stdout).toMatch(/http:\S+ \(process 11\): decides about 8 of 16 shards\n/);
      expect(ran.stdout).toMatch(
        /1:1 \(process 12\): does not answer\n[^]*failing +No agent in eu/,
      );
    }
  });
});
