/**
 * docs/operations.md, command by command, on machines with systemd and without Node.js. They are linked by a
 * bridge in the machine `hub`, which also has the monitored shop and an ACME authority. Each test continues
 * the one before it.
 */
// @module-tag scenario
// @module-tag long
// @module-tag soak
import { DAY_MS, HOUR_MS } from '@trustmonitor/protocol';
import { identityOf, makeCertificate } from '@trustmonitor/servers';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { createBackupKey } from '../../packages/supervisor/src/stack/backup-key.ts';
import { NOT_BUILT } from '../released/program.ts';
import { VERSIONS } from '../released/recorded.ts';
import { sharedClock } from './support/clock.ts';
import { fleet } from './support/fleet.ts';
import { whyNoMachines } from './support/image.ts';
import { inNetworkOf, type Machine } from './support/machine.ts';
import { backUpReleased, releasedAgent, startRestored } from './support/released.ts';
import { buildPackage, installVersion } from './support/packages.ts';
import {
  asUser,
  eventually,
  incidentsOn,
  invitation,
  nextOutage,
  startAuthority,
  startReceiver,
  startShop,
  verifies,
} from './support/steps.ts';

const REGIONS = ['eu-west', 'us-east', 'ap-south'];
const DATA = '/var/lib/trustmonitor';
const AGENT_FILE = '/var/lib/trustmonitor-agent/agent.json';
const INSTALL = 'sudo trustmonitor server install --url https://monitor.example';
const RESTORE = 'trustmonitor server restore --key offline/recovery.txt';
const AGENT_SETTINGS = 'TM_ALLOW_TARGETS=10.77.0.0/24\nTM_CANARIES=tcp://hub.example:14000\n';
const SHOP = `apiVersion: trustmonitor/v1
monitors: [{ name: Shop, url: 'http://hub.example:8222/varz', interval: 5s, mode: all }]`;
const MONITORS = `${SHOP}
channels: [{ id: ops, type: webhook, url: 'http://hub.example:8333/' }]`;

const whyNot = whyNoMachines();
const clock = whyNot === null ? sharedClock() : null;
const { add, on, replace, lose, saveLogs, destroyAll } = fleet();
let built: Awaited<ReturnType<typeof buildPackage>>;
let hub: Machine;
let server: Machine;
let serverName = 'server';

const onClock = (name: string) => replace(name, (machine) => clock!.follow(machine));
const votes = (count: number) =>
  eventually(
    server,
    'trustmonitor check http://hub.example:8222/varz --quorum all',
    new RegExp(`up: ${count} up`),
  );
/** Another machine gets its address and the package, the backups, the offline keys and a customer's root file. */
async function loseServer(successor: string): Promise<void> {
  await server.sh('tar -cf kept.tar backups offline root.json *.deb');
  const kept = await server.get('/root/kept.tar');
  await lose(serverName);
  [server, serverName] = [await add(successor, 2), successor];
  await server.put('/root/kept.tar', kept);
  await server.sh('tar -xf kept.tar; apt-get install --yes ./$(ls -t *.deb | head -n 1)');
}

beforeAll(async () => {
  if (whyNot !== null) return;
  built = await buildPackage();
  hub = await add('hub', 1);
  server = await add('server', 2);
  await server.put('/root/acme.pem', await startAuthority(hub));
  await server.put('/root/trustmonitor.deb', built.deb);
  await startShop(hub);
  await startReceiver(hub);
  for (const [index, region] of REGIONS.entries()) {
    await (await add(region, 11 + index)).put('/etc/trustmonitor/agent.env', AGENT_SETTINGS);
  }
}, 3_600_000);

beforeEach(({ skip }) => {
  if (whyNot !== null) skip(whyNot);
});

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await saveLogs(task.name);
});

afterAll(destroyAll);

test('two commands on the server and one on each agent lead to a verdict of three regions', async () => {
  const began = performance.now();
  await server.sh('sudo apt-get install --yes ./trustmonitor.deb');
  const options = '--acme https://hub.example:14000/dir --ca acme.pem --wait';
  await server.sh(
    `${INSTALL} ${options} --region eu-west=hetzner us-east=aws ap-south=ovh > said 2>&1 &`,
  );
  const lines = await eventually(server, 'cat said', /Waiting for the agents|error/);
  expect(lines).toContain('trustmonitor recovery download');
  await Promise.all(
    REGIONS.map(async (region) => {
      const line = new RegExp(`# ${region}\n(.*)`).exec(lines)?.[1] ?? 'false';
      expect(await on(region).sh(line)).toMatch(new RegExp(`${region} votes$`));
    }),
  );
  expect(await eventually(server, 'cat said', /First verdict/)).toContain(
    'First verdict: up: 3 up',
  );
  process.stdout.write(
    `First verdict after ${Math.round((performance.now() - began) / 1_000)} s\n`,
  );
  await server.put('/root/monitors.yaml', MONITORS);
  await server.sh(`trustmonitor apply monitors.yaml; trustmonitor recovery download > recovery.txt
    mv /etc/trustmonitor/offline . && mv recovery.txt offline`);
});

test('curl trusts the certificate from ACME, and the database is the distribution’s', async () => {
  await hub.sh('curl -fsS --cacert /srv/root.pem https://monitor.example/readyz');
  expect(
    await server.sh('psql "$(trustmonitor server database-url)" -c "select version()"'),
  ).toContain('Debian 15');
});

test('agents can ping under their unit', async () => {
  for (const region of REGIONS) {
    // A machine cannot write to /proc/sys. This setting belongs to its network namespace.
    const setting = 'net.ipv4.ping_group_range = 0 2147483647';
    expect(await on(region).sh('cat /etc/sysctl.d/60-trustmonitor-ping.conf')).toBe(setting);
    await inNetworkOf(on(region), 'sysctl', '-w', setting.replace(' = ', '='));
    await on(region).sh('trustmonitor-agent restart');
  }
  await eventually(server, 'trustmonitor check icmp://hub.example --quorum all', /up: 3 up/);
});

test('the ban helper runs under its unit, from the line and from the package', async () => {
  const machine = on('eu-west');
  const ban = `curl -sS -w '%{http_code}' -X PUT --unix-socket /run/trustmonitor-bans/helper.sock -d '[]' http://localhost/blocks`;
  await expect(machine.sh('trustmonitor-agent ban-helper on 99999')).rejects.toThrow(
    'did not start',
  );
  expect(await machine.sh('trustmonitor-agent ban-helper on 80,8443')).toMatch(/votes$/);
  const asAgent = `systemd-run --quiet --pipe -p DynamicUser=yes -p PrivateUsers=yes -p "$(systemctl show -p SupplementaryGroups trustmonitor-agent)"`;
  await eventually(machine, `${asAgent} ${ban}`, /^204$/);
  expect(await machine.sh('nft list table inet trustmonitor')).toContain('{ 80, 8443 }');
  await server.sh('systemctl enable --now trustmonitor-ban-helper');
  await eventually(server, ban, /^204$/);
});

test('a region is cut off, and comes back', async () => {
  await hub.sh('ip link set ap-south down');
  await eventually(server, 'trustmonitor agents', /ap-south.* lost/);
  await eventually(server, 'trustmonitor check http://hub.example:8222/varz', /up: 2 up/);
  await hub.sh('ip link set ap-south up');
  await votes(3);
});

test('the server is killed with its coordinator, broker and database', async () => {
  await server.sh('systemctl kill --signal KILL trustmonitor-server');
  await votes(3);
});

test('the broker has no open port until the settings ask for one', async () => {
  expect(await server.sh('ss -Hltnp | grep nats-server')).not.toMatch(/(0\.0\.0\.0|\*|\]):\d/);
  await server.sh(`echo TM_NATS_ADVERTISE=tls://monitor.example:4222 >> /etc/trustmonitor/server.env
    trustmonitor server restart`);
  await votes(3);
});

test('an agent that runs a new line keeps its keys, and moves to that port', async () => {
  expect(await on('eu-west').sh(await invitation(server, 'eu-west'))).toMatch(/eu-west votes$/);
  expect(await on('eu-west').sh(`cat ${AGENT_FILE}`)).toContain('tls://monitor.example:4222');
  expect(await on('us-east').sh(`cat ${AGENT_FILE}`)).toContain('wss://monitor.example');
  await votes(3);
});

test('a second coordinator, from the unit of the package, takes a share', async () => {
  await server.sh(`
    cd ${DATA}
    install -m 644 root.json keyring.json /etc/trustmonitor
    install -D -m 600 -t /etc/trustmonitor/secrets keys/*.key keys/coordinator.nk keys/nats-account.nk admin.token secret.key
    cd /etc/trustmonitor
    grep -E '^(TM_NETWORK|TM_PUBLIC_URL|TM_NATS_ADVERTISE|NODE_EXTRA_CA_CERTS)=' server.env > coordinator.env
    printf '%s\\n' TM_HTTP_ADDR=127.0.0.1:7071 TM_NATS_URL=tls://monitor.example:4222 "DATABASE_URL=$(trustmonitor server database-url)" >> coordinator.env
    systemctl start trustmonitor-coordinator`);
  await eventually(server, 'curl -sS http://127.0.0.1:7071/readyz', /decides about 8 of 16/);
  await server.sh(
    'systemctl kill --signal KILL trustmonitor-coordinator; systemctl stop trustmonitor-coordinator',
  );
  await eventually(server, 'curl -sS http://127.0.0.1:7070/readyz', /decides about 16 of 16/);
});

test('a new region joins, without root', async () => {
  await server.sh(
    'trustmonitor keys region allow sa-east --voting-group vultr --root-key offline/root.key',
  );
  const install = await invitation(server, 'sa-east');
  const machine = await add('sa-east', 14);
  await machine.put('/etc/skel/.config/trustmonitor/agent.env', AGENT_SETTINGS);
  await machine.sh(
    'useradd --create-home ops; rm -f /run/nologin; loginctl enable-linger ops; systemctl start user@1000',
  );
  expect(await machine.sh(asUser(install.replace('sudo sh', 'sh')))).toMatch(/sa-east votes$/);
  await machine.sh(asUser('systemctl --user is-active trustmonitor-agent'));
  await votes(4);
});

test('expired certificates of broker and API are renewed', async () => {
  const keyOf = identityOf('', String(await server.get(`${DATA}/tls/server.key`)), '');
  const { certificate } = makeCertificate({
    commonName: 'old',
    names: ['monitor.example'],
    keyOf,
    validFromDays: -90,
    validForDays: -1,
  });
  for (const name of ['server', 'acme', 'api'])
    await server.put(`${DATA}/tls/${name}.pem`, certificate);
  await server.sh('trustmonitor server restart');
  await hub.sh('curl -fsS --cacert /srv/root.pem https://monitor.example/healthz');
  await votes(4);
});

test('the server is destroyed, and one command restores its daily backup on another machine', async () => {
  await server.sh(`echo TM_BACKUP_TO=/srv/backups >> /etc/trustmonitor/server.env
    trustmonitor server restart`);
  await eventually(server, 'trustmonitor doctor', /read back, .*\/srv\/backups\/.*-daily/);
  await server.sh(`cp -r /srv/backups ${DATA}/root.json .`);
  await loseServer('server-2');
  await server.sh(`${RESTORE} backups`);
  await votes(4);
}, 600_000);

test('apt upgrades the server, and a version that does not get ready is rolled back', async () => {
  const fault = `sed -i '1i process.env.TM_TLS_KEY_FILE = "/missing";' coordinator/dist/main.js`;
  expect(await installVersion(server, '98.0.0', fault)).toContain('Rolled back to');
  await server.sh('psql "$(trustmonitor server database-url)" -c "table next"');
  await votes(4);
  expect(await installVersion(server, '99.0.0')).toMatch(/Upgraded from \S+ to 99\.0\.0/);
  await votes(4);
}, 600_000);

test('an agent of the previous release is upgraded unattended', async ({ skip }) => {
  const released = releasedAgent() ?? skip(NOT_BUILT);
  // The restore may have lost batches, which agents resend after a minute.
  await eventually(server, `trustmonitor log audit --root ${DATA}/root.json`, /PASSED/);
  const machine = on('eu-west');
  await machine.put('/opt/trustmonitor-agent/current/packages/agent/dist/main.js', released);
  await machine.sh('trustmonitor-agent restart');
  await votes(4);
  await machine.sh(`
    trustmonitor-agent auto-upgrade on
    systemctl is-active trustmonitor-agent-auto-upgrade.path
    touch /var/lib/trustmonitor-agent/upgrade-request`);
  await eventually(server, 'trustmonitor agents', /eu-west.* 99\.0\.0/);
});

test('none of that opened an incident; an outage does, is notified, and its evidence verifies', async () => {
  expect(await server.sh('trustmonitor incidents')).not.toContain('shop');
  await verifies(server, await nextOutage(hub, server), /PASSED/);
  expect(await server.sh(`trustmonitor log audit --root ${DATA}/root.json`)).toContain('PASSED');
});

test('a renamed server keeps its agents', async () => {
  await server.sh('trustmonitor server rename https://status.example');
  for (const region of REGIONS) {
    await eventually(on(region), `cat ${AGENT_FILE}`, /status\.example/);
  }
  await verifies(server, await nextOutage(hub, server), /PASSED/);
}, 600_000);

test('a backup of an hour ago is restored, after bad copies and a restore that was killed', async () => {
  await hub.sh('ip link set sa-east down');
  for (const region of REGIONS) {
    await onClock(region);
    await on(region).sh('systemctl restart trustmonitor-agent');
  }
  await server.sh(`rm -rf backups; mkdir backups
    trustmonitor server backup backups & until ls -A backups | grep -q .; do :; done; kill -9 $!
    test -z "$(find backups -name "*.age")"; trustmonitor server backup backups`);
  const lost = await nextOutage(hub, server);
  await verifies(server, lost, /PASSED/);
  await loseServer('server-3');
  server = await onClock(serverName);
  await clock!.age(HOUR_MS);

  await server.sh('head -c -100 backups/*.age > cut.age');
  await expect(server.sh(`${RESTORE} cut.age`)).rejects.toThrow('truncated');
  await server.put('/root/other.key', await createBackupKey());
  await expect(server.sh(`${RESTORE} --key other.key backups/*.age`)).rejects.toThrow(
    'another key',
  );
  await server.sh(`test ! -e ${DATA}/root.json
    ${RESTORE} backups & until test -e ${DATA}/restoring/postgres/data/postmaster.pid; do sleep 0.05; done; kill -9 $!`);
  expect(await server.sh(`${RESTORE} backups`)).toMatch(/gave back incident[^]*available again/);
  const incidents = (await incidentsOn(server)).map(({ id }) => id);
  expect(incidents).toContain(lost);
  await verifies(server, incidents.at(-1) ?? '', /PASSED/);
  await verifies(server, await nextOutage(hub, server), /missing entries in the log[^]*PASSED/);
}, 600_000);

test('a backup of a week ago is restored, with the renewal that followed it', async () => {
  await server.sh(`rm -rf backups; trustmonitor server backup backups
    trustmonitor keys renew --root-key offline/root.key`);
  await verifies(server, await nextOutage(hub, server), /PASSED/);
  await loseServer('server-4');
  server = await onClock(serverName);
  await clock!.age(7 * DAY_MS);
  expect(await server.sh(`${RESTORE} backups`)).toMatch(
    /gave back the key ring[^]*available again/,
  );
  await verifies(server, await nextOutage(hub, server), /missing entries in the log[^]*PASSED/);
  expect(await server.sh('trustmonitor log audit --root root.json')).toContain('PASSED');
}, 600_000);

test('an outage on day 366 is notified, and verifies without a renewal', async () => {
  await server.sh('trustmonitor server stop');
  await clock!.age(366 * DAY_MS);
  await server.sh('trustmonitor server restart');
  const incident = await nextOutage(hub, server);
  await verifies(server, incident, /PASSED/);
}, 600_000);

test('server and agent are removed, and only the server’s data stays', async () => {
  const left =
    'find /opt /etc/systemd /etc/sysctl.d /usr/local /var/lib -maxdepth 3 -name "*trustmonitor*" -print -prune; pgrep -af "trustmonitor|postgres" || true';
  await on('eu-west').sh('trustmonitor-agent uninstall --purge');
  expect(await on('eu-west').sh(left)).toBe('');
  expect(await on('eu-west').sh('nft list tables')).toBe('');
  await server.sh('apt-get purge --yes trustmonitor');
  expect(await server.sh(left)).toBe(DATA);
});

test('a user without root installs a server, with the bundled PostgreSQL', async () => {
  const machine = on('sa-east');
  await machine.put('/root/trustmonitor.deb', built.deb);
  await machine.sh(
    'dpkg-deb --extract trustmonitor.deb /srv; rm -r /usr/lib/postgresql; ln -s /usr/sbin/nats-server /usr/bin',
  );
  const install =
    '/srv/usr/bin/trustmonitor server install --url https://localhost:8443 --region home=isp';
  expect(await machine.sh(asUser(install))).toContain('# home');
  await machine.sh(
    asUser(
      'systemctl --user is-active trustmonitor-server; .local/bin/trustmonitor monitors; .local/bin/trustmonitor uninstall --purge',
    ),
  );
});

test('a server uses a PostgreSQL with a private certificate under sslmode=require', async () => {
  const machine = on('eu-west');
  await machine.put('/root/trustmonitor.deb', built.deb);
  await machine.sh(`
    pg_createcluster 15 provider --port 6432 --start -o ssl=on
    sudo -iu postgres psql -p 6432 -c "create user tm password 'secret'" -c 'create database tm owner tm'
    apt-get install --yes ./trustmonitor.deb`);
  const url = 'postgresql://tm:secret@127.0.0.1:6432/tm?sslmode=require';
  expect(
    await machine.sh(
      `DATABASE_URL='${url}' trustmonitor server install --url https://localhost --region home=isp`,
    ),
  ).toContain('# home');
});

test.each(VERSIONS.map((version, index) => [version, index] as const))(
  'the data of %s is backed up, restored on another machine, and goes on',
  async (version, index) => {
    const withPackage = async (name: string) => {
      const machine = await add(name, 20 + index);
      await machine.put('/root/trustmonitor.deb', built.deb);
      await machine.sh('apt-get install --yes ./trustmonitor.deb');
      return machine;
    };
    const [old, next] = [`old-${index}`, `new-${index}`];
    const kept = await backUpReleased(await withPackage(old), version);
    await lose(old);
    const restored = await startRestored(await withPackage(next), kept);
    await verifies(restored, (await incidentsOn(restored)).at(-1)?.id ?? '', /PASSED/);
    await restored.put('/root/shop.yaml', SHOP);
    await restored.sh('trustmonitor apply shop.yaml');
    await verifies(restored, await nextOutage(hub, restored), /PASSED/);
    await lose(next);
  },
  600_000,
);

test('a second build gives the same bytes', async () => {
  expect((await buildPackage()).checksums).toBe(built.checksums);
}, 900_000);
