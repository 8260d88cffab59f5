/** Real Redis and MongoDB: healthy, frozen, starting, with a wrong password, and over TLS. */
// @module-tag scenario
import { once } from 'node:events';
import { symlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createGuard } from '../../src/index.ts';
import { freePort } from '@trustmonitor/testkit/targets';
import { deserialize, serialize } from 'bson';
import { expect } from 'vitest';
import { startDnsServer } from '../support/dns-server.ts';
import { using } from '../support/probing.ts';
import {
  CA,
  LOGIN,
  needs,
  openServers,
  PASSWORD,
  startMongod,
  WRONG_LOGIN,
} from '../support/real-services.ts';
import { programOf } from '../support/servers.ts';
import { ask, expectDownWhileFrozen, expectTls, soon } from '../support/ask-service.ts';

needs('redis-cli', 'redis-check-rdb')('Redis', async () => {
  const { servers, files } = openServers();
  const [port, tlsPort] = [await freePort(), await freePort()];
  // Debian ships one binary for both; its name selects the mode.
  const program = join(servers.folder, 'redis-server');
  symlinkSync(programOf('redis-check-rdb')!, program);
  const config = `bind 127.0.0.1\nport ${port}\ntls-port ${tlsPort}\ntls-auth-clients no
tls-cert-file ${files.certificate}\ntls-key-file ${files.key}
requirepass ${PASSWORD}\nuser monitor-1 on >${PASSWORD} ~* +ping +get +select\n`;
  const command = [program, servers.write('redis.conf', config)];
  const service = servers.start(command);
  const at = (login: string) => `redis://${login}@127.0.0.1:${port}`;
  const url = at(LOGIN);

  await soon(url).toBe('up');
  const fill = `eval "for i = 1, 3000 do redis.call('set', i, 'a value') end" 0`;
  servers.run(
    ['redis-cli', '-p', `${port}`, '-a', PASSWORD],
    `${fill}\nselect 2\nset load 2.42\nsave\n`,
  );
  const load = { redis: { key: 'load' }, assertions: ['json($) < 3', 'body == "2.42"'] };
  expect(await ask(`${url}/2`, load)).toBe('up');
  expect(await ask(url, load)).toBe('down service_error: the key load does not exist');
  expect(await ask(at(PASSWORD))).toBe('up');
  expect(await ask(at(WRONG_LOGIN))).toMatch(/^down login_refused: WRONGPASS/);
  expect(await ask(`redis://127.0.0.1:${port}`)).toMatch(/^down login_refused: NOAUTH/);
  await expectDownWhileFrozen(service, url);
  await expectTls(`rediss://${LOGIN}@127.0.0.1:${tlsPort}`, { redis: { tls: { ca: CA } } });

  await service.close();
  const slowly = ['--key-load-delay', '10000', '--loading-process-events-interval-bytes', '1024'];
  servers.start([...command, ...slowly]);
  await soon(url).toMatch(/^down service_error: LOADING Redis is loading/);
});

/** Monitors cannot send commands that write. */
async function administer(port: number, command: object): Promise<void> {
  const body = serialize({ ...command, $db: 'admin' });
  const head = Buffer.alloc(21);
  head.writeInt32LE(21 + body.length);
  head.writeInt32LE(2013, 12);
  const socket = connect(port, '127.0.0.1');
  socket.write(Buffer.concat([head, body]));
  const [reply] = (await once(socket, 'data')) as [Buffer];
  socket.destroy();
  expect(deserialize(reply.subarray(21))).toMatchObject({ ok: 1 });
}

needs('mongod')('MongoDB', async () => {
  const { service, port } = await startMongod('127.0.0.1', '--replSet=rs0');
  const anonymous = `mongodb://127.0.0.1:${port}`;
  await soon(anonymous).toMatch(
    /^down service_error: .*neither primary nor secondary: Does not have/,
  );

  // At another address, so that a guard can allow one member only.
  const second = await startMongod('127.0.0.2', '--replSet=rs0');
  const secondary = `mongodb://${LOGIN}@127.0.0.2:${second.port}`;
  await soon(secondary).toMatch(/neither primary/);
  const members = [
    { _id: 0, host: `127.0.0.1:${port}` },
    { _id: 1, host: `127.0.0.2:${second.port}`, priority: 0, votes: 0 },
  ];
  await administer(port, { replSetInitiate: { _id: 'rs0', members } });
  await soon(`${anonymous}/?replicaSet=rs0`).toBe('up');
  await administer(port, { createUser: 'monitor-1', pwd: PASSWORD, roles: [] });
  await administer(port, { createUser: 'zoë', pwd: 'pass\u00adwörd', roles: [] });
  await administer(port, { insert: 'orders', documents: [{ total: 2.5 }, { total: 3 }] });

  const url = `mongodb://${LOGIN}@127.0.0.1:${port}`;
  const command = (text: string, assertion: string, address = url) =>
    ask(address, { mongodb: { command: text }, assertions: [assertion] });
  const isSignedIn = 'json($.authInfo.authenticatedUsers[0].user) == "monitor-1"';
  expect(await command('{"connectionStatus": 1}', isSignedIn)).toBe('up');
  expect(await ask(`${url}/shop?authSource=admin&authMechanism=SCRAM-SHA-1`)).toBe('up');
  expect(await ask(`mongodb://zoë:pass\u00adwörd@127.0.0.1:${port}`)).toBe('up');
  expect(await command('{"count": "orders"}', 'json($.n) == 2')).toBe('up');
  const first = 'json($.cursor.firstBatch[0].total) == 2.5';
  expect(await command('{"find": "orders", "batchSize": 1}', first)).toBe('up');
  expect(await ask(`mongodb://${WRONG_LOGIN}@127.0.0.1:${port}`)).toBe(
    'down login_refused: Authentication failed.',
  );
  expect(await ask(`${url}/?replicaSet=other`)).toMatch(/not a member of the replica set other$/);
  await expectTls(`${url}/?tls=true`, { mongodb: { tls: { ca: CA } } });

  await soon(secondary).toBe('up');
  const set = `${secondary}/?replicaSet=rs0`;
  await expect
    .poll(() => command('{"hello": 1}', 'json($.isWritablePrimary) == true', set))
    .toBe('up');
  const guard = createGuard({ allow: ['127.0.0.2'] });
  expect(await ask(set, {}, { guard })).toMatch(/^abstain blocked_target: 127\.0\.0\.1/);
  const both = `mongodb://${LOGIN}@127.0.0.2:${second.port},127.0.0.1:${port}`;
  expect(await second.service.frozen(() => ask(both))).toBe('up');

  const names = await using(
    startDnsServer(({ type, name }) => {
      if (type === 'SRV') return { answers: [{ type, name, data: { target: 'a.db.test', port } }] };
      if (type === 'TXT')
        return { answers: [{ type, name, data: 'authSource=admin&replicaSet=rs0' }] };
      return { answers: type === 'A' ? [{ type, name, data: '127.0.0.1' }] : [] };
    }),
  );
  const resolver = { servers: [names.address] };
  const bySrv = (name: string) =>
    ask(`mongodb+srv://${LOGIN}@${name}/shop?tlsInsecure=true&retryWrites=true`, {}, { resolver });
  expect(await bySrv('cluster.db.test')).toBe('up');
  expect(await bySrv('cluster.other.test')).toMatch(/^down dns_failure: .*outside other\.test$/);
  await expectDownWhileFrozen(service, url);
});
