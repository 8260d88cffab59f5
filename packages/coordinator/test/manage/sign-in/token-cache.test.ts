/** Which callers are still accepted once the database is gone. */
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { TokenCache } from '../../../src/manage/sign-in/token-cache.ts';
import { insertToken } from '../../../src/platform/accounts/tokens-table.ts';
import { hashToken } from '../../../src/platform/runtime/token.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { testStore } from '../../support/database.ts';
import { startPostgresProxy } from '../../support/postgres-proxy.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const { url } = await testStore();

test('a revocation and an expiry hold, and nothing lasts longer than an hour', async () => {
  const proxy = await startPostgresProxy(url);
  const database = await openDatabase({ url: proxy.url });
  onTestFinished(() => database.close().then(() => proxy.close()));
  let nowMs = Date.now();
  const cache = new TokenCache({
    calm: new Calm(),
    database,
    clock: () => nowMs,
    log: pino({ level: 'silent' }),
  });
  const names = ['lasting', 'expiring', 'revoked'];
  for (const name of names)
    await insertToken(database, { name, hash: hashToken(name), scopes: ['read'] });
  await database.query("update token set expires_at = $1 where name = 'expiring'", [
    new Date(nowMs + 1_800_000),
  ]);
  await cache.useToken(database, hashToken('revoked'));
  await database.query("update token set revoked_at = now() where name = 'revoked'");
  nowMs += 1;
  await cache.run();
  proxy.cut();
  const acceptedAfter = async (ms: number) => {
    nowMs += ms;
    const used = names.map((name) => cache.useToken(database, hashToken(name)).catch(() => null));
    return (await Promise.all(used)).flatMap((token) => token?.name ?? []);
  };
  expect(await acceptedAfter(0)).toEqual(['lasting', 'expiring']);
  expect(await acceptedAfter(1_800_000)).toEqual(['lasting']);
  expect(await acceptedAfter(1_800_000)).toEqual([]);
});
