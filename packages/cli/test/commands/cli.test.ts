import { ERROR_CATALOGUE, type ErrorCode } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EXIT } from '../../../cli-base/src/exit.ts';
import { exitCodeOf } from '../../src/platform/output/report-error.ts';
import { page, problem, tmWith } from '../support/fake-api.ts';
import { scratchFolder, tm } from '../support/harness.ts';

const ID = '01900000-0000-7000-8000-000000000001';

describe('the exit code', () => {
  test('is 0 for help and the version, on stdout', async () => {
    const help = await tm(['help', 'all']);
    expect(help).toMatchObject({ code: EXIT.ok, stderr: '' });
    for (const word of ['up', 'apply', 'incidents', 'verify', 'TM_DATA_DIR', 'Exit codes']) {
      expect(help.stdout).toContain(word);
    }
    expect(await tm(['--version'])).toEqual({ code: 0, stdout: '0.0.0-test\n', stderr: '' });
  });

  test('--version after a command is refused, and does not stand in for that command', async () => {
    const ran = await tm(['deployments', 'add', '-s', 'shop', '-r', '1', '--version', '1']);
    expect(ran).toMatchObject({ code: EXIT.usage, stdout: '' });
    expect(ran.stderr).toContain("unknown option '--version'");
  });

  test.each([
    [['aply']],
    [['apply']],
    [['rounds', 'shop', '--limit', 'many']],
    [['verify', 'b.json']],
    [['verify', 'b.json', '--root', 'r', '--format', 'xml']],
    [['demo', 'break', '--hard', '--region', 'eu-west']],
    [['up', '--no-such-option']],
    [[]],
  ])('is 2 for the usage %j, with an error on stderr', async (args) => {
    const { code, stdout, stderr } = await tm(args);
    expect([code, stdout]).toEqual([EXIT.usage, '']);
    expect(stderr).not.toBe('');
  });

  test('a misspelt command gets a suggestion', async () => {
    expect((await tm(['aply'])).stderr).toContain('Did you mean apply?');
  });

  test.each([
    ['input.malformed', EXIT.usage],
    ['input.invalid', EXIT.usage],
    ['quorum.unreachable', EXIT.usage],
    ['config.invalid', EXIT.usage],
    ['not_found', EXIT.notFound],
    ['auth.missing', EXIT.notAllowed],
    ['auth.refused', EXIT.notAllowed],
    ['auth.forbidden', EXIT.notAllowed],
    ['data.unwritable', EXIT.notAllowed],
    ['api.unreachable', EXIT.unreachable],
    ['stack.not_running', EXIT.unreachable],
    ['nats.unavailable', EXIT.unreachable],
    ['stack.running', EXIT.failed],
    ['port.taken', EXIT.failed],
    ['internal', EXIT.failed],
  ] as const)('of %s is %i', (code, exit) => {
    expect(exitCodeOf(code)).toBe(exit);
  });

  test('is never 0 for an error', () => {
    const codes = Object.keys(ERROR_CATALOGUE) as ErrorCode[];
    expect(codes.filter((code) => exitCodeOf(code) === EXIT.ok)).toEqual([]);
  });

  test.each([
    [404, 'not_found', EXIT.notFound],
    [401, 'auth.refused', EXIT.notAllowed],
    [403, 'auth.forbidden', EXIT.notAllowed],
    [500, 'internal', EXIT.failed],
  ])('follows the API: %i %s', async (status, code, exit) => {
    const ran = await tmWith(['incidents', 'show', ID], () => problem(status, code));
    expect([ran.code, ran.stdout]).toEqual([exit, '']);
    expect(ran.stderr).toContain(`error: what happened in this case`);
    expect(ran.stderr).toContain(`code:  ${code}`);
  });

  test('is 5 if no stack is running, with a hint', async () => {
    const { code, stderr } = await tm(['monitors']);
    expect(code).toBe(EXIT.unreachable);
    expect(stderr).toContain('error: no stack runs in /nonexistent/data');
    expect(stderr).toContain('`trustmonitor up`');
  });
});

test('a script may silence all monitors, and is shown the server’s warning', async () => {
  const silence = {
    id: ID,
    match: {},
    state: 'active',
    reason: 'x',
    createdBy: 'ann',
    endedBy: null,
    from: '2026-01-31T12:00:00.000Z',
    until: '2026-01-31T14:00:00.000Z',
    createdAt: '2026-01-31T12:00:00.000Z',
    endedAt: null,
  };
  const add = (...options: string[]) =>
    tmWith(['silences', 'add', '--for', '2h', '--reason', 'x', ...options], () => ({
      body: { ...silence, warnings: ['this silence matches every monitor'] },
    }));
  for (const options of [[], ['--monitor', '*']]) {
    const made = await add(...options);
    expect([made.code, made.asked.length]).toEqual([0, 1]);
    expect(made.stderr).toContain('Warning: this silence matches every monitor');
  }
  const refused = await add('--all', '--monitor', 'shop');
  expect([refused.code, refused.asked]).toEqual([EXIT.usage, []]);
  expect((await add('--all')).asked[0]?.body).toMatchObject({ match: {}, all: true });
  const some = await add('--monitor', 'The shop', '--label', 'team=pay');
  const match = { monitors: ['The shop'], labels: { team: 'pay' } };
  expect(some.asked[0]?.body).toMatchObject({ match });
});

describe('drain', () => {
  const drain = { since: '2026-01-31T12:00:00.000Z', by: 'ann', reason: 'new disks' };
  const region = {
    region: 'eu',
    group: 'a',
    agents: 2,
    alive: 2,
    flagged: 0,
    agreement: null,
    quarantine: null,
    sharesMachineWith: [],
    location: null,
    drain,
  };
  const agent = {
    agent: 'eu-1',
    region: 'eu',
    group: 'a',
    state: 'alive',
    version: '1',
    lastSeenAt: null,
    skewMs: 0,
    spooledBatches: 0,
    agreement: 1,
    abstention: 0,
    refused: 0,
    forged: 0,
    replayed: 0,
    flaggedAt: null,
    flagged: false,
    doubtfulMonitors: [],
    quarantined: false,
    drain: { ...drain, confirmed: true },
    regionDrained: false,
    shortages: [],
  };

  test('drains a region with a reason, and lists it as such', async () => {
    const args = ['regions', 'drain', 'eu', '--reason', 'new disks', '--force'];
    const ran = await tmWith(args, () => ({ body: drain }));
    expect(ran.asked).toMatchObject([
      { method: 'PUT', url: '/v1/regions/eu/drain', body: { reason: 'new disks', force: true } },
    ]);
    expect(ran).toMatchObject({ code: 0, stderr: expect.stringContaining('undrain eu') as string });
    const listed = await tmWith(['regions'], () => page(region));
    expect(listed.stdout).toContain('drained by ann: new disks');
    const back = await tmWith(['regions', 'undrain', 'eu'], () => ({ status: 204, body: '' }));
    expect(back.asked).toMatchObject([{ method: 'DELETE', url: '/v1/regions/eu/drain' }]);
    expect(back.code).toBe(0);
    const few = await tmWith(['regions', 'drain', 'eu'], () => problem(409, 'drain.too_few'));
    expect(few).toMatchObject({ code: EXIT.failed });
  });

  test('waits for the agent to confirm', async () => {
    let asked = 0;
    const draining = { ...agent, drain: { ...drain, confirmed: false } };
    const ran = await tmWith(['agents', 'drain', 'eu-1'], ({ method }) => {
      if (method === 'PUT') return { body: drain };
      asked += 1;
      return page(asked === 1 ? draining : agent);
    });
    expect(ran.asked.map(({ method }) => method)).toEqual(['PUT', 'GET', 'GET']);
    expect(ran).toMatchObject({ code: 0, stderr: expect.stringContaining('is drained') as string });
    const listed = await tmWith(['agents'], () => page(agent, draining));
    expect(listed.stdout).toMatch(/ drained .*\n.* draining /);
    const seen = await tmWith(['status'], ({ url }) => {
      if (url === '/readyz') return { body: { status: 'ok', checks: [] } };
      return url.startsWith('/v1/agents') ? page(agent) : page();
    });
    expect(seen.stdout).toContain('1 of 1 alive, 1 drained');
    const lost = await tmWith(['agents', 'drain', 'eu-1'], ({ method }) =>
      method === 'PUT' ? { body: drain } : page({ ...draining, state: 'lost' }),
    );
    expect(lost).toMatchObject({ code: EXIT.failed });
    expect(lost.stderr).toContain('has not confirmed');
  });
});

describe('report', () => {
  const args = ['report', '--monitor', 'shop', '--from', '2026-01-01'];

  test('asks for times in UTC, and waits for the witnesses', async () => {
    let isCosigned = false;
    const ran = await tmWith([...args, '--to', '2026-02-01T01:00:00+0100'], () => {
      if (isCosigned) return { body: '{"report":1}' };
      isCosigned = true;
      return problem(409, 'evidence.pending');
    });
    expect(ran).toMatchObject({ code: 0, stdout: '{"report":1}' });
    expect(ran.asked[1]?.url.replaceAll('%3A', ':')).toBe(
      '/v1/monitors/shop/report?from=2026-01-01T00:00:00.000Z&to=2026-02-01T00:00:00.000Z',
    );
  });

  test.each(['2026-02-31', 'yesterday'])('rejects --to %s without a request', async (to) => {
    const ran = await tmWith([...args, '--to', to], () => ({ body: '' }));
    expect(ran).toMatchObject({ code: EXIT.usage, stdout: '', asked: [] });
    expect(ran.stderr).toContain('--to');
  });
});

describe('evidence', () => {
  const answer = () => ({ body: '{"bundle":1}' });

  test('is written to stdout unchanged', async () => {
    expect(await tmWith(['evidence', ID], answer)).toMatchObject({
      code: 0,
      stdout: '{"bundle":1}',
      stderr: '',
    });
  });

  test('is not fetched if stdout is a terminal', async () => {
    const ran = await tmWith(['evidence', ID], answer, { stdoutIsTerminal: true });
    expect(ran).toMatchObject({ code: EXIT.usage, stdout: '', asked: [] });
    expect(ran.stderr).toContain(`evidence ${ID} > evidence.json`);
  });

  test('is written to a file, or to a terminal with -o -', async () => {
    const file = join(await scratchFolder(), 'bundle.json');
    const onTerminal = { stdoutIsTerminal: true };
    await tmWith(['evidence', ID, '-o', file], answer, onTerminal);
    expect(await readFile(file, 'utf8')).toBe('{"bundle":1}');
    expect(await tmWith(['evidence', ID, '-o', '-'], answer, onTerminal)).toMatchObject({
      stdout: '{"bundle":1}',
    });
  });

  test('is not requested for what is neither an id nor a name', async () => {
    const ran = await tmWith(['evidence', 'The outage'], () => page());
    expect(ran).toMatchObject({ code: EXIT.notFound, stdout: '' });
    expect(ran.asked.map(({ url }) => url)).toEqual(['/v1/monitors?limit=200']);
    expect(ran.stderr).toContain('there is no monitor "The outage"');
  });

  test('asks for the newest incident of a monitor that is named instead', async () => {
    const ran = await tmWith(['evidence', 'shop'], () => page());
    expect(ran).toMatchObject({ code: EXIT.notFound, stdout: '' });
    expect(ran.asked.map(({ url }) => url)).toEqual([expect.stringMatching(/[?&]monitor=shop\b/)]);
  });

  test('fails for "latest" if there are no incidents', async () => {
    const ran = await tmWith(['evidence', 'latest'], () => page());
    expect(ran).toMatchObject({ code: EXIT.notFound, stdout: '' });
  });
});

describe('keys root', () => {
  test('is read from the local folder, with no stack running', async () => {
    const data = await scratchFolder();
    await writeFile(join(data, 'root.json'), '{"local":1}\n');
    expect(await tm(['keys', 'root', '--data', data])).toEqual({
      code: 0,
      stdout: '{"local":1}\n',
      stderr: '',
    });
  });

  test('is fetched from the given API', async () => {
    const { stdout, asked } = await tmWith(['keys', 'root'], () => ({ body: '{"remote":1}' }));
    expect([stdout, asked[0]?.url]).toEqual(['{"remote":1}', '/v1/keys/root']);
  });
});
