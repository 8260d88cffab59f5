/** The log's audit accepts a second beginning of an incident only as a declared replacement that hides no failure. */
import { formatGapNote, formatTimestamp, type IncidentPredicate } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { IncidentChains } from '../../src/audit/chains.ts';
import { Findings } from '../../src/audit/report.ts';

type Step = readonly [step: IncidentPredicate['step'], atS: number, reason?: string];

const REPLACED = formatGapNote({ kind: 'replaced' });
const FIRST: Step[] = [
  ['open', 100],
  ['update', 150],
];

/** From step `nextAt` on, the records are of another incident. */
function audit(steps: readonly Step[], nextAt = Infinity): string {
  const findings = new Findings();
  const chains = new IncidentChains(findings);
  for (const [i, [step, atS, reason]] of steps.entries()) {
    const at = formatTimestamp(atS * 1_000);
    chains.add(i, `${i}`, {
      incident: i < nextAt ? 'one' : 'two',
      monitor: 'shop',
      step,
      previous: step === 'open' ? null : `${i - 1}`,
      resolvedAt: step === 'resolve' || step === 'amend' ? at : null,
      rounds: step === 'amend' ? [] : [{ openedAt: at }],
      members: [],
      ...(reason !== undefined && { amendment: { reason } }),
    } as unknown as IncidentPredicate);
  }
  chains.finish();
  return findings.list().find(({ code }) => code === 'incident.chain')!.detail;
}

test.each<[string, string, number, number, RegExp]>([
  ['one that begins earlier', REPLACED, 20, 200, /signed again with late results: 1/],
  ['one that is not declared', 'It looks fine', 20, 200, /a second beginning/],
  ['one that begins later', REPLACED, 120, 200, /leave out a signed failure/],
  ['one that ends before a signed failure', REPLACED, 20, 140, /leave out a signed failure/],
])('%s', (_name, reason, fromS, toS, said) => {
  expect(audit([...FIRST, ['amend', 300, reason], ['open', fromS], ['resolve', toS]])).toMatch(
    said,
  );
});

test.each([
  [100, /declared: one began at 1970-01-01T00:01:40.000Z/],
  [110, /leave out a signed failure/],
])(
  'a later start needs a note that reaches back to the failure, and it names %i',
  (fromS, said) => {
    const note = formatGapNote({
      kind: 'restated',
      from: formatTimestamp(fromS * 1_000),
      to: null,
    });
    const again: Step[] = [
      ['amend', 300, REPLACED],
      ['open', 120],
      ['resolve', 200],
      ['amend', 400, note],
    ];
    expect(audit([...FIRST, ...again])).toMatch(said);
  },
);

test.each([
  [145, /signed again with late results: 1/],
  [155, /leave out a signed failure/],
])('a failure after the new end needs an incident, and the next begins at %i', (fromS, said) => {
  const again: Step[] = [
    ['amend', 300, REPLACED],
    ['open', 100],
    ['resolve', 140],
  ];
  expect(audit([...FIRST, ...again, ['open', fromS]], 5)).toMatch(said);
});
