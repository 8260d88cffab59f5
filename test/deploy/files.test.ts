/** Validates the files in deploy/ with the tools that read them, without starting anything. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { mkdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import {
  brokerTrustOf,
  createBrokerSeeds,
  createNkeySeed,
  credentialFile,
  issueCredential,
  publicNkey,
} from '@trustmonitor/bus';
import { leafPermissions } from '@trustmonitor/protocol';
import { PINNED_NATS_SERVER, renderTrust } from '@trustmonitor/servers';
import { testNatsBinary } from '@trustmonitor/testkit';
import { afterAll, expect, test } from 'vitest';
import { DEPLOY, readCompose } from './support/compose.ts';

const ROOT = resolve(DEPLOY, '..');
const scratch = mkdtempSync(join(tmpdir(), 'tm-deploy-files-'));
afterAll(() => rmSync(scratch, { recursive: true }));

const VARIABLES = {
  POSTGRES_PASSWORD: 'secret',
  GRAFANA_PASSWORD: 'secret',
  TM_NETWORK: 'acme',
  TM_USER: '10001:10001',
};
const read = (...names: readonly string[]) => readFileSync(join(DEPLOY, ...names), 'utf8');

test('every setting used in deploy/ is documented', () => {
  const known = readFileSync(join(ROOT, 'docs/configuration.md'), 'utf8');
  // Variables of the scripts themselves.
  const own = ['TM_USER', 'TM_IMAGE', 'TM_STATE', 'TM_ENV_FILE'];
  const files = readdirSync(DEPLOY, { recursive: true, withFileTypes: true }).filter(
    (entry) => entry.isFile() && !entry.parentPath.includes('state'),
  );
  expect(files.length).toBeGreaterThan(15);
  const named = files.flatMap(({ parentPath, name }) => [
    ...readFileSync(join(parentPath, name), 'utf8').matchAll(/\bTM_[A-Z_]+|\bDATABASE_URL\w*/g),
  ]);
  const names = named.map(([name]) => name).filter((name) => !own.includes(name));
  expect(names.filter((name) => !known.includes(`\`${name}\``))).toEqual([]);
});

test('mounted files exist, and containers run with least privilege', () => {
  const { services } = readCompose(VARIABLES);
  const mounts = Object.values(services).flatMap(({ volumes = [] }) => volumes);
  const files = mounts.map((mount) => mount.split(':')[0] ?? '').filter((f) => f.startsWith('../'));
  expect(files.length).toBeGreaterThan(4);
  expect(files.filter((file) => !existsSync(join(DEPLOY, 'compose', file)))).toEqual([]);
  for (const [name, service] of Object.entries(services)) {
    if (name === 'postgres') continue;
    expect([name, service]).toEqual([
      name,
      expect.objectContaining({
        read_only: true,
        cap_drop: ['ALL'],
        security_opt: ['no-new-privileges:true'],
      }),
    ]);
  }
  const { environment: first } = services['coordinator-1'] ?? {};
  expect(services['coordinator-2']?.environment).toEqual(first);
  const programs = ['coordinator', 'agent'].map((part) => `packages/${part}/src/main.ts`);
  expect(programs.filter((file) => !existsSync(join(ROOT, file)))).toEqual([]);
  const image = read('Dockerfile');
  expect(image).toMatch(/^USER 10001:10001$/m);
  expect(image).toContain(' npm sbom ');
});

test('one service of Compose builds the image', () => {
  const services = Object.entries(readCompose(VARIABLES).services);
  expect(services.filter(([, one]) => 'build' in one).map(([name]) => name)).toEqual([
    'coordinator-1',
  ]);
});

test.each(['Dockerfile', 'compose/compose.yaml'])('%s has the pinned broker', (file) => {
  expect(read(file).match(/(?<=\bnats:)\d+\.[\d.]+/g)).toEqual([PINNED_NATS_SERVER]);
});

test('images and checkouts exclude secrets, and no token is passed as an argument', () => {
  expect(read('Dockerfile').match(/^COPY .*\/src.*/gm)).toBeNull();
  const lines = (file: string) => readFileSync(join(ROOT, file), 'utf8').split('\n');
  expect(lines('.dockerignore')).toEqual(
    expect.arrayContaining(['deploy/compose/state', '**/passphrase', '**/.env', '**/*.key']),
  );
  expect(lines('.gitignore')).toEqual(
    expect.arrayContaining(['deploy/compose/state/', 'deploy/compose/.env', 'passphrase']),
  );
  for (const script of ['systemd/join.sh', 'compose/join.sh']) {
    const commands = read(script).replaceAll('\\\n', ' ').split(/\n|\|/);
    // `printf` is a shell builtin, so its arguments do not appear in the process list.
    const given = commands.filter((line) => /\$\{?(?:token|join)\b/.test(line));
    expect(given.length).toBeGreaterThan(0);
    expect(given.filter((line) => !/^\s*printf /.test(line))).toEqual([]);
    expect(spawnSync('sh', ['-n', join(DEPLOY, script)]).status).toBe(0);
  }
});

test('containers receive every OIDC setting', () => {
  const source = readFileSync(
    join(ROOT, 'packages/coordinator/src/manage/sign-in/oidc/settings.ts'),
    'utf8',
  );
  const names = [...source.matchAll(/'(TM_OIDC_[A-Z_]+)'/g)].map(([, name]) => name ?? '');
  // Secrets are passed by value here, because a file would have to be mounted.
  const wanted = new Set(names.filter((name) => !name.endsWith('_FILE')));
  expect(wanted.size).toBeGreaterThan(8);
  const given = readCompose(VARIABLES).services['coordinator-1']?.environment ?? {};
  expect([...wanted].filter((name) => !(name in given))).toEqual([]);
});

test('docker compose reads its file', { tags: 'scenario' }, (context) => {
  const file = join(DEPLOY, 'compose/compose.yaml');
  const env = { PATH: process.env['PATH'], HOME: process.env['HOME'], ...VARIABLES };
  const options = { env, encoding: 'utf8' } as const;
  const isPlugin = spawnSync('docker', ['compose', 'version'], options).status === 0;
  const args = ['--file', file, 'config', '--quiet'];
  const ran = isPlugin
    ? spawnSync('docker', ['compose', ...args], options)
    : spawnSync('docker-compose', args, options);
  if (ran.error !== undefined)
    context.skip('docker compose is not installed (conda-forge: docker-compose)');
  expect([ran.status, ran.stderr]).toEqual([0, '']);
});

test.each(['compose/nats.conf', 'nats/supercluster.conf', 'nats/leaf.conf'])(
  'nats-server reads %s',
  { tags: 'scenario' },
  async (file) => {
    const state = join(scratch, 'state');
    mkdirSync(state, { recursive: true });
    const seeds = createBrokerSeeds();
    const trust = await brokerTrustOf(seeds, 'acme');
    writeFileSync(join(state, 'trust.conf'), renderTrust(trust).join('\n'));
    if (!existsSync(join(state, 'server.pem'))) {
      const made = spawnSync(join(DEPLOY, 'nats/certificates.sh'), [state, 'nats-1', '127.0.0.1']);
      expect(made.status).toBe(0);
    }
    const leaf = createNkeySeed();
    const user = {
      nkey: publicNkey(leaf),
      name: 'leaf',
      ...leafPermissions('eu', ['eu-1']),
      expiresAtMs: null,
    };
    const credential = await issueCredential(seeds.account, user);
    writeFileSync(join(state, 'leaf.creds'), credentialFile(credential, leaf));
    const config = join(scratch, 'nats.conf');
    writeFileSync(config, read(file).replaceAll('/etc/nats', scratch));
    const env = {
      NATS_NAME: 'nats-1',
      NATS_CLUSTER: 'eu',
      NATS_ROUTES: 'nats-route://nats-eu-2:6222',
      NATS_HUB: 'tls://nats.example:7422',
      NATS_ACCOUNT: trust.accounts[0]?.publicKey ?? '',
    };
    const ran = spawnSync(await testNatsBinary(), ['-t', '-c', config], { env, encoding: 'utf8' });
    expect([ran.status, ran.stderr]).toEqual([0, expect.stringContaining('is valid')]);
  },
);
