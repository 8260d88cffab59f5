/** Runs the recipes of docs/plugins.md against real servers. */
// @module-tag scenario
import { chmod, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createGuard, runCheck, type Attempt } from '@trustmonitor/probes';
import { completeMonitorWithSecrets, type MonitorInput } from '@trustmonitor/protocol';
import { because, testPostgres } from '@trustmonitor/testkit';
import { closedPort, freePort } from '@trustmonitor/testkit/targets';
import { pino } from 'pino';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { findPlugins, readPluginsFile } from '../src/plugins.ts';
import { programOf, runOnce, startService } from './kit/service.ts';

const folder = await mkdtemp(join(tmpdir(), 'tm-recipes-'));
afterAll(() => rm(folder, { recursive: true }));

const DOCS = new URL('../../../docs/plugins.md', import.meta.url);
const blocks = [...(await readFile(DOCS, 'utf8')).matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)].map(
  ([, language = '', text = '']) => ({ language, text }),
);

/** Builds one plugins file, and the scripts, from all recipes. */
async function hostOfDocs() {
  const plugins: Record<string, { program: string; environment?: object }> = {};
  for (const { language, text } of blocks) {
    const script = /^# (check_\w+)/m.exec(text)?.[1];
    if (script !== undefined) {
      await writeFile(join(folder, script), text);
      await chmod(join(folder, script), 0o755);
    } else if (
      language === 'yaml' &&
      /^(?:plugins|\w+):\n/m.test(text) &&
      text.includes('program:')
    ) {
      const entries = parse(text) as { plugins?: object };
      Object.assign(plugins, entries.plugins ?? entries);
    }
  }
  for (const plugin of Object.values(plugins)) {
    plugin.program = plugin.program.replace('/usr/local/lib/trustmonitor', folder);
  }
  plugins['docker']!.environment = { DOCKER_SOCKET: join(folder, 'docker.sock') };
  const file = join(folder, 'plugins.yaml');
  await writeFile(file, stringify({ plugins }));
  const log = pino({ level: 'silent' });
  await mkdir(join(folder, 'keys'));
  return findPlugins({ plugins: readPluginsFile(file), dataDirectory: join(folder, 'keys') }, log);
}

const pluginHost = await hostOfDocs();

type Arguments = NonNullable<MonitorInput['arguments']>;

async function check(plugin: string, args: Arguments, assertions: string[] = []): Promise<Attempt> {
  const { monitor, secrets } = completeMonitorWithSecrets({
    name: 'test',
    type: 'plugin',
    plugin,
    arguments: args,
    assertions,
    timeout: '30s',
  });
  const attempts = await runCheck(monitor.check, {
    deadlineAt: performance.now() + 40_000,
    signal: new AbortController().signal,
    guard: createGuard({ allow: ['127.0.0.0/8'] }),
    pluginHost,
    secrets,
  });
  return attempts.at(-1)!;
}

const summaryOf = async (
  plugin: string,
  args: Arguments,
  assertions?: string[],
): Promise<string> => {
  const { outcome, failure } = await check(plugin, args, assertions);
  return failure === null ? outcome : `${outcome}: ${failure.detail}`;
};

const LOOPBACK = { host: '127.0.0.1' };
/** Waits for a newly started server. */
const becomesUp = (plugin: string, args: Arguments) =>
  expect.poll(() => summaryOf(plugin, args), { interval: 200 }).toBe('up');

const needs = (...programs: string[]) =>
  test.skipIf(
    because(
      'the monitoring plugins are not installed',
      programs.some((program) => programOf(program) === null),
    ),
  );

describe('the recipe for', () => {
  needs('check_pgsql')('PostgreSQL logs in, and measures', async () => {
    const { hostname, port, username, password } = new URL(testPostgres().url);
    const args = { host: hostname, port, user: username, database: 'postgres' };
    const login = password === '' ? {} : { password: decodeURIComponent(password) };
    const attempt = await check('postgresql', { ...args, ...login });
    expect(attempt.failure).toBeNull();
    expect(attempt.measurements).toMatchObject([{ name: 'time', unit: 's' }]);
    const closed = { ...args, port: await closedPort() };
    expect(await summaryOf('postgresql', closed)).toMatch(/^down: .*Connection refused/);
    expect(await summaryOf('postgresql', { ...args, database: 'none' })).toMatch(/^down: .*none/);
  });

  needs('check_mysql', 'mariadbd')('MariaDB logs in, and measures', async () => {
    const port = await freePort();
    const service = await startService(async (at) => {
      const server = [programOf('mariadbd')!, '--no-defaults', `--datadir=${at}`];
      const small = ['--innodb-buffer-pool-size=8M', '--innodb-log-file-size=4M'];
      const own = process.getuid?.() === 0 ? ['--user=root'] : [];
      const tables = await readFile('/usr/share/mysql/mysql_system_tables.sql', 'utf8');
      const make = `create database if not exists mysql;\nuse mysql;\n${tables}`;
      runOnce([...server, ...small, ...own, '--bootstrap'], make);
      const users = join(at, 'users.sql');
      await writeFile(users, "create user monitor@'%' identified by 'right';\n");
      const listen = [`--port=${port}`, '--bind-address=127.0.0.1', `--socket=${join(at, 's')}`];
      return [...server, ...small, ...own, ...listen, `--init-file=${users}`];
    });
    onTestFinished(() => service.close());
    const args = { ...LOOPBACK, port, user: 'monitor', password: 'right' };
    await becomesUp('mysql', args);
    expect(await summaryOf('mysql', args, ['json($.Threads_connected) < 100'])).toBe('up');
    expect(await summaryOf('mysql', { ...args, password: 'wrong' })).toMatch(
      /^down: Access denied/,
    );
  });

  needs('redis-cli', 'redis-check-rdb')('Redis logs in, and measures', async () => {
    const port = await freePort();
    const service = await startService(async (at) => {
      // Debian ships one binary for both; its name selects the mode.
      const server = join(at, 'redis-server');
      await symlink(programOf('redis-check-rdb')!, server);
      return [server, ...['--bind', '127.0.0.1', '--port', `${port}`, '--requirepass', 'right']];
    });
    onTestFinished(() => service.close());
    const args = { ...LOOPBACK, port, password: 'right' };
    await becomesUp('redis', args);
    expect(await summaryOf('redis', args, ['json($.clients) == 1', 'json($.memory) > 0'])).toBe(
      'up',
    );
    expect(await summaryOf('redis', { ...args, password: 'wrong' })).toMatch(/^down: .*WRONGPASS/);
    expect(await summaryOf('redis', { ...args, user: 'none' })).toMatch(/^down: .*WRONGPASS/);
    expect(await summaryOf('redis', { ...args, port: await closedPort() })).toMatch(
      /^down: .*refused/,
    );
  });

  needs(
    'check_snmp',
    'snmpget',
    'snmpd',
  )('SNMP reads a value, and detects a timeout', async () => {
    const port = await freePort();
    const service = await startService(async (at) => {
      const config = join(at, 'snmpd.conf');
      await writeFile(config, 'rocommunity right 127.0.0.1\nsysservices 72\n');
      const quietly = ['-f', '-LE', '0', '-C', '-c', config, '-p', join(at, 'pid')];
      return [programOf('snmpd')!, ...quietly, `udp:127.0.0.1:${port}`];
    });
    onTestFinished(() => service.close());
    const args = { ...LOOPBACK, port, community: 'right', oid: '.1.3.6.1.2.1.1.7.0' };
    await becomesUp('snmp', args);
    expect(await summaryOf('snmp', args, ['json($.value) == 72'])).toBe('up');
    expect(await summaryOf('snmp', { ...args, critical: '10:20' })).toMatch(/^down: .*72/);
    const silent = { ...args, community: 'wrong' };
    expect(await summaryOf('snmp', silent)).toMatch(/^down: CRITICAL - Plugin timed out/);
  });

  needs(
    'mosquitto_sub',
    'mosquitto',
    'mosquitto_pub',
  )('MQTT waits for a message', async () => {
    const port = await freePort();
    const service = await startService(async (at) => {
      const config = join(at, 'mosquitto.conf');
      await writeFile(config, `listener ${port} 127.0.0.1\nallow_anonymous true\nuser root\n`);
      return [programOf('mosquitto')!, '-c', config];
    });
    onTestFinished(() => service.close());
    const retained = ['-t', 'sensors/state', '-m', 'all online', '-r'];
    const publish = [programOf('mosquitto_pub')!, '-h', '127.0.0.1', '-p', `${port}`, ...retained];
    await expect.poll(() => succeeds(() => runOnce(publish, ''))).toBe(true);
    const args = { ...LOOPBACK, port, topic: 'sensors/state', user: 'a', password: 'b c' };
    expect(await summaryOf('mqtt', args, ['body contains "online"'])).toBe('up');
    expect(await summaryOf('mqtt', { ...args, port: await closedPort() })).toMatch(
      /^down: .*refused/,
    );
  });

  needs('curl')('Docker sees containers that run, stop and are unhealthy', async () => {
    const states: Record<string, string> = {
      web: '{"Running":true}',
      sick: '{"Running":true,"Health":{"Status":"unhealthy"}}',
      old: '{"Running":false}',
    };
    const daemon = createServer(({ url = '' }, response) => {
      const state = states[/^\/containers\/(\w+)\/json$/.exec(url)?.[1] ?? ''];
      response.statusCode = state === undefined ? 404 : 200;
      response.end(state === undefined ? '{"message":"No such container"}' : `{"State":${state}}`);
    });
    await new Promise<void>((resolve) => daemon.listen(join(folder, 'docker.sock'), resolve));
    onTestFinished(() => void daemon.close());
    expect(await summaryOf('docker', { container: 'web' })).toBe('up');
    expect(await summaryOf('docker', { container: 'sick' })).toBe(
      'down: DOCKER CRITICAL - sick is unhealthy',
    );
    expect(await summaryOf('docker', { container: 'old' })).toBe(
      'down: DOCKER CRITICAL - old is not running',
    );
    expect(await summaryOf('docker', { container: 'none' })).toMatch(/^down: .*No such container/);
  });

  needs('curl')('node_exporter measures CPU, memory and the fullest disk', async () => {
    let seconds = 1_000;
    const exporter = createServer((_request, response) => {
      seconds += 100;
      response.end(`# HELP node_cpu_seconds_total Seconds
node_cpu_seconds_total{cpu="0",mode="idle"} ${0.75 * seconds + 5e6}
node_cpu_seconds_total{cpu="0",mode="user"} ${0.25 * seconds}
node_filesystem_avail_bytes{fstype="ext4",mountpoint="/"} 9e+09
node_filesystem_avail_bytes{fstype="ext4",mountpoint="/my data"} 1e+09
node_filesystem_avail_bytes{fstype="squashfs",mountpoint="/snap"} 0
node_filesystem_free_bytes{fstype="ext4",mountpoint="/"} 9e+09
node_filesystem_free_bytes{fstype="ext4",mountpoint="/my data"} 2e+09
node_filesystem_size_bytes{fstype="ext4",mountpoint="/"} 1e+10
node_filesystem_size_bytes{fstype="ext4",mountpoint="/my data"} 1.1e+10
node_filesystem_size_bytes{fstype="squashfs",mountpoint="/snap"} 1e+06
node_memory_MemAvailable_bytes 2e+09
node_memory_MemTotal_bytes 4e+09
`);
    });
    const port = await freePort();
    await new Promise<void>((resolve) => exporter.listen(port, '127.0.0.1', resolve));
    onTestFinished(() => void exporter.close());
    const figures = ['json($.cpu) == 25', 'json($.memory) == 50', 'json($.disk) == 90'];
    expect(
      await summaryOf('node', { ...LOOPBACK, port }, [...figures, 'body contains "/my data"']),
    ).toBe('up');
    expect(await summaryOf('node', { ...LOOPBACK, port: await closedPort() })).toMatch(
      /^down: NODE CRITICAL/,
    );
  });

  needs('python3')('MongoDB reports a missing driver or a refused connection', async () => {
    const summary = await summaryOf('mongodb', { ...LOOPBACK, port: await closedPort() });
    expect(summary).toMatch(
      /^(?:abstain: .*python3-pymongo is missing|down: MONGODB CRITICAL .*refused)/,
    );
  });
});

const succeeds = (work: () => void): boolean => {
  try {
    work();
    return true;
  } catch {
    return false;
  }
};

test('the recipes’ monitors are valid, and use only allowed arguments', () => {
  const monitors = blocks
    .filter(({ language, text }) => language === 'yaml' && /^(?:apiVersion:|- )/.test(text))
    .flatMap(({ text }) => {
      const read = parse(text) as MonitorInput[] | { monitors: MonitorInput[] };
      return Array.isArray(read) ? read : read.monitors;
    });
  expect(monitors.length).toBe(9);
  for (const input of monitors) {
    completeMonitorWithSecrets(input);
    const rules = pluginHost.plugins.get(input.plugin ?? '')?.rules ?? new Map<string, unknown>();
    expect(Object.keys(input.arguments ?? {}).filter((name) => !rules.has(name))).toEqual([]);
  }
});
