import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { closedPort, freePort } from '@trustmonitor/testkit/targets';
import { openServers, startMongod } from '../real-services.ts';
import { programOf } from '../servers.ts';
import { administer, latencyRow, row, type Pair, type Subject } from './row.ts';

async function startRedis(settings: string, mode = 'redis-server') {
  const { servers } = openServers();
  const port = await freePort();
  // Debian ships one binary for all; its name selects the mode.
  symlinkSync(programOf('redis-check-rdb')!, join(servers.folder, mode));
  servers.start([
    join(servers.folder, mode),
    servers.write('redis.conf', `bind 127.0.0.1\nport ${port}\n${settings}\n`),
  ]);
  return { port, folder: servers.folder };
}

const cli = (port: number, command: string, login = ''): string =>
  `redis-cli -e -u redis://${login}127.0.0.1:${port} ${command}`;
const redis = (port: number, login = ''): Pair => ({
  monitor: { url: `redis://${login}127.0.0.1:${port}` },
  client: cli(port, 'get a', login),
  fully: cli(port, 'set a 1'),
});
const USERS =
  'user reader on >horse ~* +@read\nuser pinger on >horse +ping\nuser app on >horse ~app:* +@all';

const direct = (port: number): string => `mongodb://127.0.0.1:${port}/?directConnection=true`;
const pymongo = (url: string, call: string): string =>
  `/usr/bin/python3 -c "import pymongo; pymongo.MongoClient('${url}', serverSelectionTimeoutMS=2000).${call}"`;
const mongo = (url: string, call = 'shop.orders.find_one()'): Pair => ({
  monitor: { url },
  client: pymongo(url, call),
});

export const STORE_SUBJECTS: readonly Subject[] = [
  {
    name: 'Redis beside redis-cli',
    type: 'redis',
    programs: ['redis-cli', 'redis-check-rdb'],
    async rows() {
      const { port, folder } = await startRedis(`${USERS}\nrepl-diskless-sync-delay 0`);
      await row('healthy', 'up', redis(port));
      await latencyRow(port, redis);
      await row('a user who may only read', 'up', redis(port, 'reader:horse@'));
      await row('a user who may only ping', 'up', {
        ...redis(port, 'pinger:horse@'),
        client: cli(port, 'ping', 'pinger:horse@'),
      });
      await administer(cli(port, 'config set maxmemory 1'));
      await row('out of memory', 'warns', redis(port), { words: /OOM/ });
      await administer(cli(port, 'config set maxmemory 0 min-replicas-to-write 1'));
      await row('without replicas', 'warns', redis(port), { words: /NOREPLICAS/ });
      await startRedis(`replicaof 127.0.0.1 ${port}`);
      await row('with enough replicas', 'up', redis(port));
      await administer(cli(port, 'config set min-replicas-to-write 2'));
      await row('with too few replicas', 'warns', redis(port), { words: /NOREPLICAS/ });
      await administer(cli(port, `replicaof 127.0.0.1 ${await closedPort()}`));
      await row('a replica without its master', 'warns', redis(port), { words: /lost its master/ });
      await administer(cli(port, 'config set replica-serve-stale-data no min-replicas-to-write 0'));
      await row('the same, serving nothing stale', 'down', redis(port), { words: /MASTERDOWN/ });
      rmSync(join(folder, 'dump.rdb'), { force: true });
      mkdirSync(join(folder, 'dump.rdb'));
      await administer(`${cli(port, 'replicaof no one')} && ${cli(port, 'bgsave')}`);
      await row('unable to save', 'warns', redis(port), { words: /MISCONF/ });
      await row('without PING', 'up', redis((await startRedis('rename-command PING ""')).port));
    },
  },
  {
    name: 'Redis Cluster and Sentinel beside redis-cli',
    type: 'redis',
    programs: ['redis-cli', 'redis-check-rdb'],
    async rows() {
      const { port } = await startRedis(
        `cluster-enabled yes\ncluster-port ${await freePort()}\n${USERS}`,
      );
      await row('slots are missing', 'down', redis(port), { words: /CLUSTERDOWN/ });
      await row(
        'the same, for a user of some keys',
        'down',
        { ...redis(port, 'app:horse@'), client: cli(port, 'get app:a', 'app:horse@') },
        { words: /cluster is down/ },
      );
      await row(
        'the same, for a stored monitor',
        'warns',
        { ...redis(port), options: { lenient: ['refusedReads'] } },
        { words: /CLUSTERDOWN.*refusedReads/, differs: ['down', 'An upgrade opens no incident.'] },
      );
      await administer(cli(port, 'cluster addslotsrange 0 16383'));
      await row('all slots are served', 'up', redis(port));
      const sentinel = await startRedis(
        `sentinel monitor shop 127.0.0.1 ${await closedPort()} 1\nsentinel down-after-milliseconds shop 100`,
        'redis-sentinel',
      );
      const master = cli(sentinel.port, 'sentinel master shop');
      await row(
        'a Sentinel without its master',
        'warns',
        { ...redis(sentinel.port), client: master, fully: `! ${master} | grep s_down` },
        { words: /master of shop/ },
      );
    },
  },
  {
    name: 'MongoDB beside PyMongo',
    type: 'mongodb',
    programs: ['mongod', '/usr/share/doc/python3-pymongo'],
    async rows() {
      const start = () => startMongod('127.0.0.1', '--replSet=rs0');
      const [{ port }, arbiter] = [await start(), await start()];
      await row('not initiated', 'down', mongo(direct(port)), { words: /neither primary/ });
      const members = `[dict(_id=0, host='127.0.0.1:${port}'), dict(_id=1, host='127.0.0.1:${arbiter.port}', arbiterOnly=True)]`;
      await administer(
        pymongo(
          direct(port),
          `admin.command('replSetInitiate', dict(_id='rs0', members=${members}, settings=dict(electionTimeoutMillis=3000)))`,
        ),
      );
      const set = mongo(`mongodb://127.0.0.1:${arbiter.port},127.0.0.1:${port}/?replicaSet=rs0`);
      await row('the set', 'up', set);
      await latencyRow(port, (one) => mongo(direct(one)), [
        -1,
        'A driver first greets the server on a connection that only watches it.',
      ]);
      await row('its arbiter', 'up', mongo(direct(arbiter.port), "admin.command('ping')"));
      await arbiter.service.close();
      await row('the set without a majority', 'down', set, { words: /no primary/ });
      await row(
        'its last member',
        'warns',
        { ...mongo(direct(port)), fully: pymongo(direct(port), 'shop.orders.insert_one({})') },
        { words: /no primary/ },
      );
    },
  },
];
