import { chmod, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { createGuard, createPluginHost, readPlugins } from '../../src/index.ts';
import { probeAt, wordFor } from '../support/probing.ts';

/** With a key that no plugin may read, and the scripts beside it. */
const folder = await mkdtemp(join(tmpdir(), 'plugins-'));
const keys = join(folder, 'keys');
await mkdir(keys);
await writeFile(join(keys, 'agent.key'), 'PRIVATE KEY');
const SHELL = readPlugins({ plugins: { shell: { program: '/bin/sh' } } });
const host = await createPluginHost(SHELL, [keys]);
const { isolation } = host;
afterAll(() => rm(folder, { recursive: true }));

type Given = Record<string, string | number | boolean | { secret: string }>;

interface Options {
  /** Further settings of the plugin's entry. */
  readonly entry?: object;
  readonly given?: Given;
  readonly assertions?: string[];
  readonly withinMs?: number;
  readonly leftMs?: number;
  readonly isIsolated?: boolean;
  readonly allow?: readonly string[];
}

let scripts = 0;

/** Probes with a plugin that is a shell script. */
async function run(
  script: string,
  { entry, given = {}, assertions = [], isIsolated = false, allow, ...time }: Options = {},
) {
  const program = join(folder, `check-${(scripts += 1)}`);
  await writeFile(program, `#!/bin/sh\n${script}\n`);
  await chmod(program, 0o755);
  const plugins = readPlugins({ plugins: { own: { program, ...entry } } });
  const check = { type: 'plugin', plugin: 'own', timeout: '30s' } as const;
  const input = { ...check, arguments: given, assertions };
  return probeAt(input, {
    pluginHost: { ...host, plugins, isolation: isIsolated ? isolation : null },
    ...time,
    ...(allow === undefined ? {} : { guard: createGuard({ allow }) }),
  });
}

describe('the exit status of a plugin', () => {
  it.each([
    ['echo "OK - all well"', 'up', null],
    ['echo "DISK WARNING - 9 % left"; exit 1', 'up', null],
    ['echo "CRITICAL - no answer"; exit 2', 'down', 'plugin_critical: CRITICAL - no answer'],
    ['echo "UNKNOWN - no idea"; exit 3', 'abstain', 'plugin_unknown: UNKNOWN - no idea'],
    ['echo "what?"; exit 64', 'abstain', 'plugin_unknown: exit status 64: what?'],
    [
      'echo "usage: x" >&2; exit 2',
      'abstain',
      'plugin_unknown: own ended with 2 and printed nothing; stderr: usage: x',
    ],
    ['kill -TERM $$', 'abstain', 'plugin_unknown: own was ended by SIGTERM'],
    ['exit 1', 'abstain', 'plugin_unknown: own ended with 1 and printed nothing'],
    ['printf "no newline"; exit 2', 'down', 'plugin_critical: no newline'],
    [
      String.raw`printf "\033[31mred\033[0m\a \033]0;title\007end\n"; exit 2`,
      'down',
      'plugin_critical: red end',
    ],
  ])('%s: %s', async (script, outcome, failure) => {
    const attempt = await run(script);
    const summary = attempt.failure && `${attempt.failure.class}: ${attempt.failure.detail}`;
    expect([attempt.outcome, summary]).toEqual([outcome, failure]);
  });

  it('is a warning when it is WARNING', async () => {
    const { warnings } = await run('echo "LOAD WARNING - 9"; exit 1');
    expect(warnings).toEqual([{ code: 'plugin_warning', detail: 'LOAD WARNING - 9' }]);
  });
});

describe('performance data', () => {
  it('is measured in seconds, bytes and percent, each name once', async () => {
    const data = [
      "time=12.5ms;100;200;0 'free space'=3MB;;;0;20 'it''s'=50%;~:90 slow=250us none=U",
      'time=9s total=1.5GB queries=120c tiny=1e-05 minus=-.5 word=abc a=b=1',
    ].join(' ');
    const attempt = await run(`cat <<'END'\nOK - all well | ${data}\nmore text | last=7\nEND`, {
      assertions: [
        'json($.time) < 0.02',
        'json($["free space"]) == 3145728',
        'body contains "more"',
      ],
    });
    expect(attempt.failure).toBeNull();
    expect(attempt.measurements?.map(({ name, value, unit }) => `${name}=${value}${unit}`)).toEqual(
      [
        ...[
          'time=0.0125s',
          'free space=3145728B',
          "it's=50%",
          'slow=0.00025s',
          'total=1610612736B',
        ],
        ...['queries=120c', 'tiny=0.00001', 'minus=-0.5', 'last=7'],
      ],
    );
    const over = await run("echo 'OK | clients=91'", { assertions: ['json($.clients) < 90'] });
    expect(over.failure?.detail).toBe('expected json($.clients) < 90, but $.clients was 91');
  });

  it('is parsed quickly, however long it is', async () => {
    const long = `head -c 60000 /dev/zero | tr '\\0'`;
    const attempt = await run(`printf 'OK | '; ${long} "'"; ${long} a`, {
      entry: { output: '200KiB' },
    });
    expect(attempt.outcome).toBe('up');
    expect(attempt.measurements).toBeUndefined();
  });
});

describe('arguments', () => {
  const entry = {
    always: ['--always', 'two words'],
    arguments: {
      host: { option: '--host', type: 'host' },
      named: { option: '--named', type: 'host', pass: 'name' },
      port: { option: '-p', type: 'integer', min: 1, max: 65_535 },
      level: { option: '--level', type: 'enum', values: ['low', 'high'] },
      low: { option: '--low', type: 'number' },
      verbose: { option: '-v', type: 'flag' },
      password: { type: 'secret', variable: 'OWN_PASSWORD' },
      table: { type: 'text', pattern: '[a-z $;`-]+' },
    },
  };
  const show = 'for a; do printf "<%s>" "$a"; done; echo "$OWN_PASSWORD"; exit 2';

  it('are passed one by one, and reach no shell', async () => {
    const given = { host: '127.0.0.1', named: '127.0.0.1', port: 5432, low: -3, verbose: true };
    const more = { level: 'low', table: '$; `id`', password: { secret: 'p w$(id)' } };
    const { failure } = await run(show, { entry, given: { ...given, ...more } });
    expect(failure?.detail).toBe(
      '<--always><two words><--host=127.0.0.1><--named=127.0.0.1><-p><5432><--level=low><--low=-3>' +
        '<-v><--><$; `id`>[secret]',
    );
  });

  it.each<[string, Given, string]>([
    ['not listed', { query: 'drop' }, 'query is not allowed; allowed are: host, named, port'],
    ['out of range', { port: 0 }, 'port is below 1'],
    ['no number', { port: '5432 --x' }, 'port is not a whole number'],
    ['another word', { level: 'medium' }, 'level is none of low, high'],
    ['half a match', { table: 'users; DROP' }, 'table does not match'],
    ['an option', { table: '--config' }, 'table must not begin with -'],
    ['two lines', { password: { secret: 'a\nb' } }, 'password has a control character'],
    ['no host', { host: 'a b' }, 'host is not a host name or an address'],
  ])('that the operator does not allow are refused: %s', async (_what, given, why) => {
    const { failure, outcome } = await run('exit 2', { entry, given });
    expect([outcome, failure?.class]).toEqual(['abstain', 'unsupported']);
    expect(failure?.detail).toContain(why);
  });

  it('need no timeout: a program that outlasts the monitor’s is down, unless the job was late', async () => {
    const silent = 'timeout 20 sleep 20';
    expect(await run(silent, { withinMs: 300 })).toMatchObject({
      outcome: 'down',
      failure: { class: 'read_timeout', detail: 'own had no answer within 300ms' },
    });
    expect((await run(silent, { leftMs: 300 })).failure?.class).toBe('job_late');
  });

  it('include the full timeout when the job is late', async () => {
    const late = {
      entry: { timeoutOption: '-t', timeout: '25s' },
      withinMs: 30_000,
      leftMs: 20_000,
    };
    expect((await run('echo "$@"; exit 2', late)).failure?.detail).toBe('-t 24');
  });

  it('cannot name a host that the guard blocks', async () => {
    const given = { host: '127.0.0.1' };
    expect(wordFor(await run('exit 0', { entry, given, allow: [] }))).toBe('blocked_target');
  });
});

describe('a plugin runs', () => {
  it('without the environment, the open files and the folder of the agent', async () => {
    process.env['TM_SECRET_OF_AGENT'] = 'inherited';
    const { failure } = await run(
      'there=$(ls -A); ls -l /proc/$$/fd >files; ' +
        'echo "$TM_SECRET_OF_AGENT" $there $(grep -c pipe: files) $(pwd); exit 2',
    );
    delete process.env['TM_SECRET_OF_AGENT'];
    expect(failure?.detail).toMatch(/^0 \/\S+\/tm-plugin-\w+$/);
  });

  it.skipIf(because('needs namespaces', isolation === null))(
    'without access to the keys, if namespaces are available',
    { tags: 'scenario' },
    async () => {
      const script = `cat ${keys}/agent.key; umount ${keys}; cat ${keys}/agent.key; cat /proc/${process.pid}/environ; exit 2`;
      const { failure } = await run(`echo seen:; { ${script}; } 2>/dev/null`, { isIsolated: true });
      expect(failure?.detail).toBe('seen:');
      const signalled = await run('kill -TERM $$', { isIsolated: true });
      expect(signalled.failure?.detail).toBe('own was ended by SIGTERM');
    },
  );

  it('not at all if the keys cannot be hidden, unless it is trusted', async () => {
    const plugins = readPlugins({
      plugins: { any: { program: '/bin/sh' }, ours: { program: '/bin/sh', trusted: true } },
    });
    // Without `unshare`, as on a system that has no namespaces.
    vi.stubEnv('PATH', folder);
    const bare = await createPluginHost(plugins, [keys]).finally(() => vi.unstubAllEnvs());
    expect([...bare.plugins.keys()]).toEqual(['ours']);
  });

  it.skipIf(because('needs namespaces', isolation === null))(
    'without access to hidden files, or to folders around the keys',
    { tags: 'scenario' },
    async () => {
      const [data, settings] = [join(folder, 'the server'), join(folder, 'server.env')];
      await mkdir(join(data, 'agent'), { recursive: true });
      for (const file of [join(data, 'root.key'), settings]) await writeFile(file, 'planted');
      const always = [
        '-c',
        'echo seen:$(cat "$0/root.key" "$1" 2>/dev/null); exit 2',
        data,
        settings,
      ];
      const plugins = readPlugins({ plugins: { own: { program: '/bin/sh', always } } });
      const hidden = [data, join(data, 'agent'), settings, join(folder, 'missing')];
      const { failure } = await probeAt(
        { type: 'plugin', plugin: 'own', timeout: '30s' },
        { pluginHost: await createPluginHost(plugins, hidden) },
      );
      expect(failure?.detail).toBe('seen:');
    },
  );

  const both = isolation === null ? [false] : [false, true];
  /** Each script also limits its own time, process count and memory. */
  const HOSTILE: readonly [what: string, script: string, why: string][] = [
    ['prints without end', 'timeout 20 yes', 'own printed more than 65536 bytes'],
    ['never ends', 'timeout 20 sleep 20', 'own did not end within 1 s'],
    [
      'takes more memory than it may',
      'timeout 20 head -c 200000000 /dev/zero | timeout 20 tail -n 1',
      'memory',
    ],
    [
      'starts more processes than it may',
      'for i in $(seq 100); do timeout 20 sleep 20 & done; wait',
      'own started more than 64 processes',
    ],
  ];
  it.each(both.flatMap((isIsolated) => HOSTILE.map((one) => [...one, isIsolated] as const)))(
    'and is killed when it %s',
    async (_what, script, why, isIsolated) => {
      const attempt = await run(script, {
        entry: { memory: '64MiB', timeout: why.includes('did not end') ? '1s' : '30s' },
        isIsolated,
        withinMs: 30_000,
      });
      expect(attempt.outcome).toBe('abstain');
      expect(attempt.failure?.detail).toContain(why);
    },
  );

  it.skipIf(because('needs Linux', process.platform !== 'linux')).each(both)(
    'and its leftover processes are killed (in namespaces: %s)',
    async (isIsolated) => {
      const mark = `61.${(scripts += 1)}${process.pid}`;
      const stays = `timeout 60 sleep ${mark} >/dev/null 2>&1`;
      const attempt = await run(`${stays} & (setsid sh -c '${stays}' &); echo OK`, { isIsolated });
      expect(attempt.outcome).toBe('up');
      await expect.poll(() => commandsWith(mark)).toEqual([]);
    },
  );
});

async function commandsWith(mark: string): Promise<string[]> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  const commands = await Promise.all(
    pids.map((pid) => readFile(`/proc/${pid}/cmdline`, 'latin1').catch(() => '')),
  );
  return commands.filter((command) => command.includes(mark));
}
