/** The settings of a storm's monitors are read once, and again after an edit. */
import { afterAll, expect, test } from 'vitest';
import { SubjectCache } from '../../../src/notifying/routing/subject-cache.ts';
import { selectMonitorSubjects } from '../../../src/notifying/routing/subjects-table.ts';
import { Sql, testStore } from '../../support/database.ts';
import { insertMonitor } from '../../support/rows.ts';

const { database, url } = await testStore();
const sql = new Sql(url);
afterAll(() => sql.close());

test('the cache gives what the database has', async () => {
  for (const id of ['shop', 'blog']) await insertMonitor(database, id);
  const others = Array.from({ length: 300 }, (_, i) => `source/${i}`);
  const cache = new SubjectCache();
  const read = async (...ids: string[]) => {
    const subjects = await cache.read(database, [...ids, ...others]);
    expect(subjects).toEqual(await selectMonitorSubjects(database, ids));
    return subjects.get('shop');
  };
  const first = await read('shop');
  expect(await read('shop', 'blog')).toBe(first);
  expect(await read('shop')).toBe(first);
  await sql.rows(`update monitor set deleted_at = now() where id = 'shop'`);
  expect(await read('shop')).toMatchObject({ life: 'deleted' });
});
