/** Lets tests ask SQL about all recent rounds: `any_round` and `any_result` are the rows and what the journal holds. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Result } from '@trustmonitor/protocol';
import type { Queryable } from '../../src/platform/store/database.ts';
import { readJournal } from '../../src/platform/store/rounds/journal-table.ts';
import type { WholeRound } from '../../src/platform/store/rounds/index.ts';

const ROWS_AT_ONCE = 1_000;

const TABLES = {
  round: {
    key: ['id'],
    rowsOf: ({ round }: WholeRound): object[] => [
      { ...round, opened_at: new Date(round.openedAtMs), closed_at: new Date(round.closedAtMs) },
    ],
  },
  result: {
    key: ['round', 'agent', 'attempt'],
    rowsOf: ({ results }: WholeRound): object[] =>
      results.map(({ round, leaf, batch, counted, receivedAtMs }) => {
        const { agent, attempt, final, monitor, region, outcome } = JSON.parse(leaf) as Result;
        const arrival = { counted, batch: `\\x${batch}`, received_at: new Date(receivedAtMs) };
        return { round, agent, attempt, final, monitor, region, outcome, ...arrival };
      }),
  },
};

export const readsJournal = (text: string): boolean => /\bany_(round|result)\b/.test(text);

/** Creates those that the statement names, until the transaction ends. The journal's results have no `leaf`. */
export async function createJournalRows(tx: Queryable, text: string): Promise<void> {
  for (const [table, { key, rowsOf }] of Object.entries(TABLES)) {
    if (!text.includes(`any_${table}`)) continue;
    await tx.query(
      `create temporary table any_${table} on commit drop as table ${table} with no data`,
    );
    const rows: object[] = [];
    const flush = () =>
      tx.query(
        `insert into any_${table} select * from json_populate_recordset(null::${table}, $1)`,
        [JSON.stringify(rows.splice(0))],
      );
    for await (const { rounds } of readJournal(tx, null, { fromMs: 0, beforeMs: Infinity })) {
      if (rows.push(...rounds.flatMap(rowsOf)) >= ROWS_AT_ONCE) await flush();
      // A test's proxies and mocks share this thread, and accept one connection in each turn of the event loop.
      await nextTurn();
    }
    await flush();
    // A result that was sent again is also a row, which does not count.
    const isSame = key.map((column) => `j.${column} = r.${column}`).join(' and ');
    const isCopy = `${table === 'result' ? 'not r.counted' : 'false'} and ${isSame}`;
    await tx.query(
      `insert into any_${table} select * from ${table} r where not exists (select from any_${table} j where ${isCopy})`,
    );
  }
}
