/**
 * The verdicts of a real Uptime Kuma 2.5.3, as the expected values for the import of its database.
 *
 * `compared.json` was recorded from that Kuma. It has the rows of its table `monitor`, and the status
 * of each monitor's last heartbeat while the targets were healthy, faulty, frozen, restored and
 * stopped. Most targets are those of `compared-targets.ts`, which are checked again here. The others
 * were PostgreSQL 15, MariaDB 10.11, Redis 7, MongoDB, Mosquitto and net-snmp's snmpd. For these the
 * file has what our check asked and received, and the imported assertions judge that answer.
 * `ours` lists our verdicts in that run, where they were not Kuma's. It is `unknown` where the agent
 * stalled on a busy machine, or had lost its route to the address that it pinged.
 */
import { readFileSync } from 'node:fs';
import type { FiledMonitor } from '@trustmonitor/protocol';
import { afterAll, expect, test } from 'vitest';
import { inspect } from '../../../probes/src/assertions/evaluate-one.ts';
import { Document } from '../../../probes/src/document.ts';
import { Answer } from '../../../probes/src/observation.ts';
import type { Run } from '../../../probes/src/run.ts';
import { checkOf, probeAt } from '../../../probes/test/support/probing.ts';
import { importKuma, kumaSecrets, readKumaTables } from '../../src/index.ts';
import { at, fieldsOf, type Fields } from '../../src/values.ts';
import { startComparedTargets } from './compared-targets.ts';

type State = 'healthy' | 'faulty';
type Received = { readonly text: string; readonly json?: Answer['values'] } | null;

interface Compared {
  /** The columns that differ from `usual`. */
  readonly row: Fields;
  /** In the order of `states`. `none`: it was still waiting for the target. */
  readonly kuma: string;
  readonly ours?: string;
  readonly request?: Fields;
  readonly received?: Readonly<Record<State, Received>>;
}

interface Recording {
  readonly states: readonly string[];
  readonly usual: Fields;
  readonly tables: Readonly<Record<string, readonly Fields[]>>;
  readonly monitors: readonly Compared[];
}

let state: State = 'healthy';
const targets = await startComparedTargets(() => state === 'healthy');
afterAll(() => targets.close());

const recording = JSON.parse(
  readFileSync(new URL('compared.json', import.meta.url), 'utf8').replace(
    /\{port of (\w+)\}/g,
    (_, name: string) => String(targets.ports[name]),
  ),
) as Recording;
const rows = recording.monitors.map(({ row }) => ({ ...recording.usual, ...row }));
const source = await readKumaTables((table) =>
  table === 'monitor' ? rows : (recording.tables[table] ?? []),
);
const imported = importKuma(source, 0);
const secretOf = kumaSecrets(source, imported);

const lossesOf = (name: unknown): string[] =>
  imported.notes
    .filter(({ where, lost }) => lost !== undefined && where.endsWith(`"${String(name)}"`))
    .map(({ what }) => what);

/** These need a server, or the right to send ICMP. */
const NOT_REPEATED: ReadonlySet<unknown> = new Set(['group', 'push', 'ping']);

function withSecrets(monitor: FiledMonitor): FiledMonitor {
  const fill = (_key: string, value: unknown): unknown => {
    const name = at(value, ['secretRef']);
    return typeof name === 'string' ? { secret: secretOf('monitor', monitor.id!, name) } : value;
  };
  return JSON.parse(JSON.stringify(monitor), fill) as FiledMonitor;
}

function judge(monitor: FiledMonitor, received: Received): string {
  if (received === null) return 'down';
  const answer = new Answer();
  answer.content = Buffer.from(received.text);
  answer.values = received.json ?? null;
  const run = { answer, document: new Document(answer) } as Run;
  const { assertions } = checkOf(monitor).check;
  return assertions.every((assertion) => inspect(assertion, run) === null) ? 'up' : 'down';
}

async function verdictOf({ row, request, received }: Compared): Promise<string> {
  const monitor = imported.monitors.find(({ name }) => name === row['name'])!;
  if (received !== undefined) {
    expect({ url: monitor.url, ...fieldsOf(at(monitor, [monitor.type!])) }).toEqual(request);
    return judge(withSecrets(monitor), received[state]);
  }
  for (;;) {
    const { outcome, failure } = await probeAt(withSecrets(monitor));
    if (failure?.class === 'rate_limited') return 'unknown';
    // A check may abstain on a busy machine.
    if (outcome !== 'abstain') return outcome;
  }
}

/** The monitors whose verdict may differ, with the words of the note that says so. */
const NOTED: Readonly<Record<string, string>> = {
  'JSON data.status == ready': 'passes through a list',
  'JSON load < 3': 'compares numbers only',
  'JSON $count(checks[ok]) > 0': 'it computes a value',
  'Container looping': 'is pending in Kuma',
  'SNMP version 3': 'sends its user name',
};

test.each(['healthy', 'faulty'] as const)('%s targets', async (now) => {
  state = now;
  const column = recording.states.indexOf(now);
  const compared = recording.monitors.filter(({ row }) => !NOT_REPEATED.has(row['type']));
  expect(compared.length).toBeGreaterThan(70);
  const [got, wanted] = [new Map<unknown, unknown>(), new Map<unknown, unknown>()];
  for (const one of compared) {
    const name = String(one.row['name']);
    const mayDiffer = name in NOTED || name === 'Rate limit';
    got.set(name, await verdictOf(one));
    wanted.set(name, (mayDiffer ? one.ours! : one.kuma).split(' ')[column]);
  }
  expect(got).toEqual(wanted);
});

test('each verdict that differs has its note', () => {
  for (const [name, words] of Object.entries(NOTED)) {
    expect(lossesOf(name)).toContainEqual(expect.stringContaining(words));
  }
  expect(imported.notes.map(({ where }) => where)).toContain('HTTP 429 and bot challenges');
});

test("every monitor is imported with all of Kuma's columns, and a group's member notifies its channel", () => {
  expect(imported.monitors).toHaveLength(rows.length - 1);
  expect(imported.notes.filter(({ lost }) => lost === 'setting')).toEqual([]);
  const member = imported.monitors.find(({ group }) => group === 'Branch');
  expect(member?.alerts).toEqual([{ notify: 'team' }]);
});
