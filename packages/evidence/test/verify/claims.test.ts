/** "Claims and their bounds" in docs/evidence.md: each field is forged alone, with the server's keys. */
import { expect, test } from 'vitest';
import { IncidentPredicate, UptimePredicate } from '@trustmonitor/protocol';
import { NOT_PROVEN, TAKEN_ON_TRUST } from '@trustmonitor/evidence';
import { CLAIMS, HONEST, RECORD_CLAIMS, REPORT_CLAIMS } from '../fixture/claims.ts';
import { verifyAny } from '../fixture/failed.ts';
import { inSmallForm } from '../fixture/history.ts';

test('the files that the forgeries start from verify, and only maintenance adds a note', () => {
  const usual = "Regions and places are the operator's statement.";
  const grades = HONEST.map((make) => make()).map(
    ({ bytes, root }) => verifyAny(bytes, root).grade,
  );
  expect(grades).toMatchObject([
    { level: 2, notes: [usual] },
    { level: 2, notes: [usual] },
    { level: 2, notes: [expect.stringContaining('announced as maintenance'), usual] },
  ]);
});

test.each(CLAIMS)('%s, %s: bounded by %s (%s)', (kind, _field, _by, _bound, outcome, forge) => {
  const { bytes, root } = forge();
  const { checks, grade } = verifyAny(bytes, root);
  const failed = checks.find(({ ok }) => !ok);
  expect(failed?.code, failed?.detail).toBe(typeof outcome === 'string' ? outcome : undefined);
  const small = verifyAny(inSmallForm(bytes), root);
  expect([small.checks.slice(1), small.grade]).toEqual([checks.slice(1), grade]);
  if (typeof outcome === 'string') return;
  const limits = [...grade!.notes, ...(kind === 'report' ? TAKEN_ON_TRUST : NOT_PROVEN)];
  expect(limits.join('\n')).toContain(outcome.states);
});

test.each([
  // The link between records is a digest, and claims nothing.
  { schema: IncidentPredicate, claims: RECORD_CLAIMS, without: ['previous'] },
  { schema: UptimePredicate, claims: REPORT_CLAIMS, without: [] },
])('each field of the schema has a row', ({ schema, claims, without }) => {
  const listed = new Set([...claims.map(([field]) => field.split(/\W/)[0]), ...without]);
  expect(listed).toEqual(new Set(Object.keys(schema.properties)));
});
