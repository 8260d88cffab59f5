/** Uptime Kuma on MariaDB, and the history of both versions. */
import { expect, test } from 'vitest';
import { importKuma, openSqlDump, readKumaHistory, readKumaTables } from '../../src/index.ts';

const table = (name: string, columns: string) =>
  `CREATE TABLE \`${name}\` (\n${columns.replace(/\w+ ?/g, (one) => `  \`${one.trim()}\` text,\n`)}  PRIMARY KEY (\`id\`)\n) ENGINE=InnoDB;\n`;

const MONITORS = `-- MariaDB dump 10.19\n${table('monitor', 'id name type url keyword')}INSERT INTO \`monitor\` VALUES
(7,'Bob\\'s (shop);','keyword','https://shop.example/','a\\\\b \\"c\\"'),
(8,'Blog','http','https://blog.example/',NULL);
`;
const END = '-- Dump completed on 2026-01-31\n';
const NOW = Date.parse('2026-02-01T12:00:00Z');

async function read(text: string) {
  const rowsOf = openSqlDump({ file: 'kuma.sql', text });
  const imported = importKuma(await readKumaTables(rowsOf), NOW);
  const history = await readKumaHistory((name, take) => rowsOf(name).forEach(take), imported, NOW);
  return { monitors: imported.monitors, history: Object.fromEntries(history) };
}

test('reads monitors and daily totals from a dump', async () => {
  const seconds = Date.parse('2026-01-30') / 1_000;
  const totals = `INSERT INTO \`stat_daily\` (\`monitor_id\`, \`timestamp\`, \`up\`, \`down\`) VALUES (8,${seconds},1430,10),(9,${seconds},1,0),(8,${seconds * 2},1,0);\n`;
  const { monitors, history } = await read(MONITORS + totals + END);
  expect(monitors).toMatchObject([
    {
      name: "Bob's (shop);",
      assertions: ['status in 200..299', String.raw`body contains "a\\b \"c\""`],
    },
    { id: 'blog' },
  ]);
  expect(history).toEqual({
    blog: { source: 'Uptime Kuma', days: [{ day: '2026-01-30', up: 1430, down: 10 }] },
  });
});

test('sums the single checks of version 1, without maintenance', async () => {
  const beats = [1, 1, 0, 2, 3].map((status) => `(8,${status},'2026-01-30 23:59:59.000')`);
  const checks = `${table('heartbeat', 'monitor_id status time')}INSERT INTO \`heartbeat\` VALUES ${beats.join(',')};\n`;
  const { history } = await read(MONITORS + checks + END);
  expect(history['blog']?.days).toEqual([{ day: '2026-01-30', up: 2, down: 2 }]);
});

test('refuses a dump that is cut off or damaged', async () => {
  await expect(read(MONITORS)).rejects.toThrow('kuma.sql is cut off');
  await expect(read(MONITORS.replace(',NULL', '') + END)).rejects.toThrow(
    'damaged rows in the table monitor',
  );
});
