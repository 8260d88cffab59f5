/** Real servers that more than one scenario starts. Each has the user `monitor-1`, and TLS where it can. */
import { mkdirSync, readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { freePort, makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';
import { onTestFinished, test } from 'vitest';
import { programOf, Servers } from './servers.ts';

export const PASSWORD = 'right-horse';
export const LOGIN = `monitor-1:${PASSWORD}`;
export const WRONG_LOGIN = 'monitor-1:wrong-horse';

const authority = makeAuthority();
export const CA = authority.certificate;
/** It ends soon, so that checks report it. */
export const IDENTITY = makeCertificate({
  commonName: 'server',
  names: ['127.0.0.1', 'localhost'],
  issuer: authority,
  validFromDays: -88,
  validForDays: 2,
});

export function needs(...programs: string[]): ReturnType<typeof test.skipIf> {
  const missing = programs.filter((program) => programOf(program) === null);
  return test.skipIf(because(`${programs.join(' or ')} is not installed`, missing.length > 0));
}

/** A folder with the certificates, for the running test. */
export function openServers() {
  const servers = new Servers();
  onTestFinished(() => servers.close());
  const files = {
    ca: servers.write('ca.pem', CA),
    certificate: servers.write('certificate.pem', IDENTITY.certificate),
    key: servers.write('key.pem', IDENTITY.key),
    both: servers.write('both.pem', IDENTITY.certificate + IDENTITY.key),
  };
  return { servers, files };
}

/** `startUp`: SQL that runs last, while the port is open and nobody is served yet. `under`: a command that runs the server. */
export async function startMariadb(
  startUp = '',
  options: readonly string[] = [],
  under: readonly string[] = [],
) {
  const { servers, files } = openServers();
  const port = await freePort();
  const server = [
    ...[programOf('mariadbd') ?? 'mariadbd', '--no-defaults', `--datadir=${servers.folder}`],
    ...['--innodb-buffer-pool-size=8M', '--innodb-log-file-size=4M'],
    ...(process.getuid?.() === 0 ? ['--user=root'] : []),
  ];
  const tables = readFileSync('/usr/share/mysql/mysql_system_tables.sql', 'utf8');
  servers.run([...server, '--bootstrap'], `create database mysql;\nuse mysql;\n${tables}`);
  const init = `create user 'monitor-1'@'%' identified by '${PASSWORD}';
create database \`shop-prod\`;
create table \`shop-prod\`.orders as select 1 as id, 2.50 as total, 'new' as state;
grant all on \`shop-prod\`.* to 'monitor-1'@'%';
${startUp}\n`;
  const service = servers.start([
    ...under,
    ...server,
    ...options,
    ...[`--port=${port}`, '--bind-address=127.0.0.1', `--socket=${join(servers.folder, 's')}`],
    ...[`--ssl-cert=${files.certificate}`, `--ssl-key=${files.key}`],
    `--init-file=${servers.write('init.sql', init)}`,
  ]);
  return { service, port };
}

export async function startMongod(address: string, ...options: string[]) {
  const { servers, files } = openServers();
  const port = await freePort();
  mkdirSync(join(servers.folder, 'data'));
  const service = servers.start([
    ...['mongod', '--dbpath=data', `--bind_ip=${address}`, `--port=${port}`, '--nounixsocket'],
    ...['--tlsMode=allowTLS', `--tlsCertificateKeyFile=${files.both}`, `--tlsCAFile=${files.ca}`],
    ...['--tlsAllowConnectionsWithoutCertificates', '--wiredTigerCacheSizeGB=0.25'],
    ...options,
  ]);
  return { service, port };
}

export async function startSnmpd() {
  const { servers } = openServers();
  const port = await freePort();
  const config = servers.write(
    'test.conf',
    `rocommunity ${PASSWORD} 127.0.0.1
syslocation inactive
syscontact 2.42
createUser monitor-1 SHA-256 ${PASSWORD} AES private-horse
rouser monitor-1 priv
`,
  );
  const quietly = ['-f', '-LE', '0', '-C', '-c', config, '-p', join(servers.folder, 'pid')];
  const settings = { MIBS: '', SNMP_PERSISTENT_DIR: servers.folder };
  return { service: servers.start(['snmpd', ...quietly, `udp:127.0.0.1:${port}`], settings), port };
}

export async function startRabbitmq(settings = '') {
  const { servers, files } = openServers();
  const [port, tlsPort, mapperPort] = [await freePort(), await freePort(), await freePort()];
  const rights = { configure: '.*', write: '.*', read: '.*' };
  const definitions = {
    vhosts: [{ name: '/' }],
    users: [{ name: 'monitor-1', password: PASSWORD, tags: '' }],
    permissions: [{ user: 'monitor-1', vhost: '/', ...rights }],
    queues: [{ name: 'mail', vhost: '/', durable: true, auto_delete: false, arguments: {} }],
  };
  const config = `listeners.tcp.1 = 127.0.0.1:${port}\nlisteners.ssl.1 = 127.0.0.1:${tlsPort}
ssl_options.certfile = ${files.certificate}\nssl_options.keyfile = ${files.key}
load_definitions = ${servers.write('definitions.json', JSON.stringify(definitions))}\n${settings}\n`;
  const mapper = { ERL_EPMD_ADDRESS: '127.0.0.1', ERL_EPMD_PORT: `${mapperPort}` };
  // Otherwise Erlang starts one that outlives the test.
  servers.start(['epmd'], mapper);
  const service = servers.start(['rabbitmq-server'], {
    ...mapper,
    RABBITMQ_NODENAME: 'test@localhost',
    RABBITMQ_DIST_PORT: `${await freePort()}`,
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS:
      '+S 1 +sbwt none -kernel inet_dist_use_interface {127,0,0,1}',
    RABBITMQ_CONFIG_FILE: servers.write('rabbitmq.conf', config),
    RABBITMQ_CONF_ENV_FILE: servers.write('env.conf', ''),
    RABBITMQ_ENABLED_PLUGINS_FILE: servers.write('plugins', '[].'),
    RABBITMQ_MNESIA_BASE: servers.folder,
    RABBITMQ_LOG_BASE: servers.folder,
  });
  return { service, port, tlsPort };
}

export const startChrony = (servers: Servers, port: number, ...more: string[]) =>
  // With -x it leaves the machine's clock alone.
  servers.start([
    ...['chronyd', '-x', '-d', '-U', '-4', '-u', userInfo().username],
    ...[
      `port ${port}`,
      'bindaddress 127.0.0.1',
      'allow 127.0.0.1',
      'cmdport 0',
      'bindcmdaddress /',
    ],
    ...[`pidfile ${servers.folder}/${more.length}.pid`, ...more],
  ]);
