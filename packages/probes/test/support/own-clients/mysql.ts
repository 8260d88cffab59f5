import { connect } from 'node:net';
import { once } from 'node:events';
import { userInfo } from 'node:os';
import { closedPort, freePort } from '@trustmonitor/testkit/targets';
import { probeAt, type Monitored } from '../probing.ts';
import { CA, openServers, PASSWORD, startMariadb } from '../real-services.ts';
import { inCache } from '../servers.ts';
import { startLink } from './link.ts';
import { administer, latencyRow, row, type Pair, type Subject } from './row.ts';

const [MYSQLD, MYSQL] = [inCache('conda-clients/bin/mysqld'), inCache('conda-clients/bin/mysql')];
const PLUGINS = inCache('mariadb/usr/lib/mysql/plugin');
const GALERA = '/usr/lib/galera/libgalera_smm.so';
const ADMIN = `create user admin identified by '${PASSWORD}';\ngrant all on *.* to admin with grant option;`;
const MAX_ERRORS = 3;

const sql = (program: string, port: number, user: string, text: string, flags = ''): string =>
  `${program} --no-defaults -h127.0.0.1 -P${port} -u${user} -p${PASSWORD} ${flags} -e "${text}"`;

const pairBy =
  (program: string) =>
  (port: number, user = 'monitor-1', query = '', flags = ''): Pair => ({
    monitor: { url: `mysql://${user}:${PASSWORD}@127.0.0.1:${port}${query}` },
    client: sql(program, port, user, 'select 1', flags),
  });

/** A server counts errors only for an address that has a name, and is not 127.0.0.1. */
function withNamedAgent(): string[] {
  const hosts = openServers().servers.write('hosts', '127.0.0.1 localhost\n127.0.0.2 agent\n');
  return ['unshare', '-rm', 'sh', '-c', `mount --bind ${hosts} /etc/hosts && exec "$@"`, 'sh'];
}

async function rowsOfHarm(program: string, server: number, port: number): Promise<void> {
  await startLink(server, { port, from: '127.0.0.2' });
  const pair = pairBy(program);
  const tcp: Monitored = { type: 'tcp', host: '127.0.0.1', port };
  const monitors: Monitored[] = [
    tcp,
    { ...tcp, tcp: { script: [{ expect: 'password' }] } },
    { ...tcp, expect: 'down' },
    // It refuses the certificate.
    pair(port, 'monitor-1', '?tls=true').monitor,
  ];
  for (const monitor of monitors) {
    for (let i = 0; i <= MAX_ERRORS; i += 1) await probeAt(monitor, { withinMs: 10_000 });
    await row(`after checks of ${JSON.stringify(monitor)}`, 'up', pair(port));
  }
  for (let i = 0; i <= MAX_ERRORS; i += 1) {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'data');
    socket.end();
  }
  await row(
    'blocked by others’ checks',
    'warns',
    { monitor: tcp, client: `nc.openbsd -z 127.0.0.1 ${port}`, fully: pair(port).client },
    { words: /is blocked/ },
  );
}

async function startMysql() {
  const { servers, files } = openServers();
  const port = await freePort();
  const server = [
    MYSQLD,
    '--no-defaults',
    `--datadir=${servers.folder}/data`,
    '--innodb-redo-log-capacity=8M',
    '--performance-schema=0',
  ];
  servers.run([...server, '--initialize-insecure', `--user=${userInfo().username}`]);
  const init = `${ADMIN}\ncreate user 'monitor-1' identified by '${PASSWORD}';
create user old identified with sha256_password by '${PASSWORD}';\n`;
  servers.start([
    ...withNamedAgent(),
    ...server,
    ...['--user=root', '--mysqlx=0', '--socket=s', '--bind-address=127.0.0.1', `--port=${port}`],
    ...[
      `--ssl-cert=${files.certificate}`,
      `--ssl-key=${files.key}`,
      `--max-connect-errors=${MAX_ERRORS}`,
    ],
    `--init-file=${servers.write('init.sql', init)}`,
  ]);
  return { port, files };
}

export const MYSQL_SUBJECTS: readonly Subject[] = [
  {
    name: 'MySQL beside mysql',
    type: 'mysql',
    programs: [MYSQLD, MYSQL, 'nc.openbsd'],
    needsNamespaces: true,
    async rows() {
      const { port, files } = await startMysql();
      const pair = pairBy(MYSQL);
      const plain = ['?ssl-mode=DISABLED', '--ssl-mode=DISABLED --get-server-public-key'] as const;
      await row('without TLS, before any other login', 'up', pair(port, 'monitor-1', ...plain));
      // `mysql` sends queries of its own first.
      await latencyRow(port, (at) => ({
        ...pair(at, 'monitor-1', ...plain),
        client: `${MYSQL}admin --no-defaults -h127.0.0.1 -P${at} -umonitor-1 -p${PASSWORD} --ssl-mode=DISABLED ping`,
      }));
      await row('sha256_password', 'up', pair(port, 'old'));
      await row('sha256_password without TLS', 'up', pair(port, 'old', ...plain));
      await row('an unknown user', 'down', pair(port, 'nobody'), { words: /Access denied/ });
      const chain = pair(
        port,
        'monitor-1',
        '?ssl-mode=VERIFY_CA',
        `--ssl-mode=VERIFY_CA --ssl-ca=${files.ca}`,
      );
      await row('VERIFY_CA', 'up', {
        ...chain,
        monitor: { ...chain.monitor, mysql: { tls: { ca: CA, serverName: 'other.test' } } },
      });
      await rowsOfHarm(MYSQL, port, 63_306);
      await administer(sql(MYSQL, port, 'admin', 'set global super_read_only = 1'));
      await row(
        'read-only',
        'warns',
        { ...pair(port, 'admin'), fully: sql(MYSQL, port, 'admin', 'create database a') },
        { words: /refuses writes$/ },
      );
    },
  },
  {
    name: 'MariaDB beside mariadb',
    type: 'mysql',
    programs: ['mariadbd', 'mariadb', PLUGINS, 'nc.openbsd'],
    needsNamespaces: true,
    async rows() {
      const users = `${ADMIN}\ncreate user ed identified via ed25519 using password('${PASSWORD}');`;
      const options = [
        `--plugin-dir=${PLUGINS}`,
        '--plugin-load=auth_ed25519',
        `--max-connect-errors=${MAX_ERRORS}`,
        '--user=root',
      ];
      const { port } = await startMariadb(users, options, withNamedAgent());
      const pair = pairBy('mariadb');
      await row('healthy', 'up', pair(port));
      await row('ed25519', 'up', pair(port, 'ed'));
      await rowsOfHarm('mariadb', port, 63_307);
      const admin = (text: string) => sql('mariadb', port, 'admin', text);
      await administer(admin('set global read_only = 1'));
      await row(
        'read-only',
        'warns',
        {
          ...pair(port),
          fully: sql('mariadb', port, 'monitor-1', 'delete from orders', 'shop-prod'),
        },
        { words: /refuses writes/ },
      );
      await administer(
        admin(
          `change master to master_host = '127.0.0.1', master_port = ${await closedPort()}; start slave`,
        ),
      );
      await row(
        'a replica without its source',
        'warns',
        { ...pair(port, 'admin'), fully: `${admin("show status like 'Slave_running'")} | grep ON` },
        { words: /does not follow/ },
      );
    },
  },
  {
    name: 'Galera beside mariadb',
    type: 'mysql',
    programs: ['mariadbd', 'mariadb', GALERA],
    async rows() {
      const { port } = await startMariadb(ADMIN, [
        ...['--wsrep-on', `--wsrep-provider=${GALERA}`, '--wsrep-cluster-address=gcomm://'],
        ...['--binlog-format=row', '--wsrep-node-address=127.0.0.1'],
        `--wsrep-provider-options=gcache.size=1M;gmcast.listen_addr=tcp://127.0.0.1:${await freePort()}`,
      ]);
      const pair = {
        ...pairBy('mariadb')(port),
        client: sql('mariadb', port, 'monitor-1', 'select * from orders', 'shop-prod'),
      };
      await row('in the primary component', 'up', pair);
      await administer(
        sql(
          'mariadb',
          port,
          'admin',
          `set global wsrep_cluster_address = 'gcomm://127.0.0.1:${await closedPort()}?pc.wait_prim=no'`,
        ),
      );
      await row('without a quorum', 'down', pair, { words: /WSREP has not yet prepared/ });
    },
  },
];
