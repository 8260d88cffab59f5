/** Runs the installer into a scratch folder and validates its units with systemd. */
// @module-tag scenario
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readlinkSync, readdirSync, rmSync } from 'node:fs';
import { statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { AGENT_SETTINGS } from '@trustmonitor/agent';
import { readConfig } from '@trustmonitor/coordinator';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readSettings } from '../deploy/support/env-file.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const CLI = 'packages/cli/bin/trustmonitor.js';
const scratch = mkdtempSync(join(tmpdir(), 'tm-systemd-'));
const root = join(scratch, 'root');
const at = (...names: readonly string[]) => join(root, ...names);
const unitFile = (role: string) => at('etc/systemd/system', `trustmonitor-${role}.service`);
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

function run(command: string, ...args: readonly string[]) {
  const { status, stdout, stderr, error } = spawnSync(command, args, { encoding: 'utf8' });
  return { status, stdout, stderr, isMissing: error !== undefined };
}

/** Always pass `--root`: otherwise, running as root would install on this machine. */
function runInstaller(role: string, release: string, ...more: readonly string[]) {
  const own = ['--root', root, '--node', process.execPath];
  const script = join(ROOT, 'deploy/systemd/install.sh');
  return run(script, role, '--release', release, ...own, ...more);
}

function install(...args: readonly [role: string, release: string, ...more: string[]]): string {
  const { status, stdout, stderr } = runInstaller(...args);
  expect([status, stderr]).toEqual([0, '']);
  return stdout;
}

beforeAll(() => {
  const keys = join(scratch, 'ring');
  const ceremony = ['keys', 'init', '--data', keys, '--network', 'acme', '--no-passphrase'];
  const made = run(process.execPath, join(ROOT, CLI), ...ceremony, '--region', 'eu=hetzner');
  expect([made.status, made.stderr]).toEqual([0, expect.stringContaining('move them off')]);
  expect(install('coordinator', 'first', '--keys', keys)).toContain('coordinator.env');
  expect(install('agent', 'second')).toContain('trustmonitor-agent-join');
});

const lines = (role: string, key: string): string[] =>
  readFileSync(unitFile(role), 'utf8')
    .split('\n')
    .filter((line) => line.startsWith(`${key}=`))
    .map((line) => line.slice(key.length + 1));

/** A service's environment: the unit's variables plus its settings file. */
function environmentOf(role: string): Record<string, string> {
  const own = lines(role, 'Environment').map((line) => line.split(/=(.*)/s, 2) as [string, string]);
  const settings = readSettings(readFileSync(at('etc/trustmonitor', `${role}.env`), 'utf8'));
  return Object.fromEntries([...Object.entries(settings), ...own]);
}

test('installs a complete release and switches to it atomically', () => {
  expect(readlinkSync(at('opt/trustmonitor/current'))).toBe('releases/second');
  expect(readdirSync(at('opt/trustmonitor/releases'))).toEqual(['first', 'second']);
  const version = run(process.execPath, at('opt/trustmonitor/current', CLI), '--version');
  expect([version.status, version.stdout]).toEqual([0, expect.stringMatching(/^\d+\.\d+/)]);
  for (const role of ['coordinator', 'agent']) {
    const [node, script] = lines(role, 'ExecStart')[0]!.split(' ');
    expect(node).toBe(process.execPath);
    expect(existsSync(at(script!))).toBe(true);
  }
  const twice = runInstaller('agent', 'second');
  expect([twice.status, twice.stderr]).toEqual([1, expect.stringContaining('there already')]);
});

test('an agent can ping without ambient capabilities', () => {
  const range = readFileSync(at('etc/sysctl.d', '60-trustmonitor-ping.conf'), 'utf8');
  expect(range).toBe('net.ipv4.ping_group_range = 0 2147483647\n');
  // A `ping` with this file capability fails to start unless it is in the bounding set.
  expect(lines('agent', 'CapabilityBoundingSet')).toEqual(['CAP_NET_RAW']);
  expect(lines('agent', 'AmbientCapabilities')).toEqual([]);
});

test('keeps existing settings and keys, and does not install the root key', () => {
  const settings = at('etc/trustmonitor/agent.env');
  writeFileSync(settings, 'TM_REGION=eu\n');
  install('agent', 'third');
  expect(readFileSync(settings, 'utf8')).toBe('TM_REGION=eu\n');
  expect(readlinkSync(at('opt/trustmonitor/current'))).toBe('releases/third');

  const secrets = readdirSync(at('etc/trustmonitor/secrets')).toSorted();
  const given = lines('coordinator', 'LoadCredential').map((line) => line.split(':'));
  expect(secrets).toEqual(given.map(([name]) => name).toSorted());
  expect(given.map(([, file]) => file)).toEqual(
    given.map(([name]) => `/etc/trustmonitor/secrets/${name}`),
  );
  const modes = [...secrets.map((name) => `secrets/${name}`), 'coordinator.env', 'agent.env'].map(
    (name) => statSync(at('etc/trustmonitor', name)).mode & 0o777,
  );
  expect(new Set(modes)).toEqual(new Set([0o600]));
});

test('the coordinator and the agent accept their installed settings', () => {
  const secrets = at('etc/trustmonitor/secrets');
  const coordinator = environmentOf('coordinator');
  const there = (value: string) =>
    value.replace('%d', secrets).replace(/^\/etc\/trustmonitor/, at('etc/trustmonitor'));
  const environment = Object.fromEntries(
    Object.entries(coordinator).map(([name, value]) => [name, there(value)]),
  );
  const config = readConfig(environment);
  expect(config.natsRevocationSeeds?.operator).toMatch(/^SO/);
  for (const file of [config.reportKeyFile, config.rootFile, config.secretKeyFile]) {
    expect(existsSync(file)).toBe(true);
  }
  const known = Object.values(AGENT_SETTINGS).map(({ name }) => name as string);
  const template = readFileSync(join(ROOT, 'deploy/systemd/agent.env'), 'utf8');
  const names = Object.keys(readSettings(template)).filter((name) => name.startsWith('TM_'));
  expect(names.filter((name) => !known.includes(name))).toEqual([]);
  expect(environmentOf('agent')).toMatchObject({ TM_DATA_DIR: '%S/trustmonitor-agent' });
});

test('the units pass systemd-analyze verify and security', (context) => {
  const files = ['coordinator', 'agent'].map(unitFile);
  const verified = run('systemd-analyze', 'verify', ...files, unitFile('ban-helper'));
  if (verified.isMissing) context.skip('systemd-analyze is not installed (Debian package systemd)');
  expect(verified).toMatchObject({ status: 0, stdout: '', stderr: '' });
  for (const file of files) {
    const hardened = ['DynamicUser=yes', 'ProtectSystem=strict', 'NoNewPrivileges=yes'];
    expect(readFileSync(file, 'utf8').split('\n')).toEqual(expect.arrayContaining(hardened));
    // The exposure threshold is in tenths, from 0 (safest) to 100.
    const security = run('systemd-analyze', 'security', '--offline=true', '--threshold=20', file);
    expect([security.status, security.stderr]).toEqual([0, '']);
  }
});
