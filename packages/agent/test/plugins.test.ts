/** Runs the recipes of docs/plugins.md. */
// @module-tag scenario
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createGuard, runCheck, type Attempt } from '@trustmonitor/probes';
import { completeMonitorWithSecrets, type MonitorInput } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { closedPort, freePort, startRawTarget } from '@trustmonitor/testkit/targets';
import { pino } from 'pino';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { findPlugins, readPluginsFile } from '../src/plugins.ts';
import { programOf } from '../../probes/test/support/servers.ts';

const folder = await mkdtemp(join(tmpdir(), 'tm-recipes-'));
afterAll(() => rm(folder, { recursive: true }));

const DOCS = new URL('../../../docs/plugins.md', import.meta.url);
const blocks = [...(await readFile(DOCS, 'utf8')).matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)].map(
  ([, language = '', text = '']) => ({ language, text }),
);

/** Builds one plugins file, and the scripts, from all recipes. */
async function hostOfDocs() {
  const plugins: Record<string, { program: string }> = {};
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

const needs = (...programs: string[]) =>
  test.skipIf(
    because(
      'the monitoring plugins are not installed',
      programs.some((program) => programOf(program) === null),
    ),
  );

describe('the recipe for', () => {
  needs('check_ssh')('SSH reads the greeting, and is down when there is none', async () => {
    const server = await startRawTarget((socket) => void socket.write('SSH-2.0-OpenSSH_9.2\r\n'));
    onTestFinished(() => server.close());
    const args = { ...LOOPBACK, port: server.port };
    expect(await summaryOf('ssh', args, ['json($.time) < 30'])).toBe('up');
    expect(await summaryOf('ssh', { ...args, port: await closedPort() })).toMatch(
      /^down: .*refused/,
    );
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
});

test('the recipes’ monitors are valid, and use only allowed arguments', () => {
  const monitors = blocks
    .filter(({ language, text }) => language === 'yaml' && /^(?:apiVersion:|- )/.test(text))
    .flatMap(({ text }) => {
      const read = parse(text) as MonitorInput[] | { monitors: MonitorInput[] };
      return Array.isArray(read) ? read : read.monitors;
    });
  expect(monitors.length).toBe(2);
  for (const input of monitors) {
    completeMonitorWithSecrets(input);
    const rules = pluginHost.plugins.get(input.plugin ?? '')?.rules ?? new Map<string, unknown>();
    expect(Object.keys(input.arguments ?? {}).filter((name) => !rules.has(name))).toEqual([]);
  }
});
