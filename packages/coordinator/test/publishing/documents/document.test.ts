/** Checks PDFs with Poppler and veraPDF. */
import {
  decodeUtf8,
  parseUptimeStatement,
  payloadOf,
  periodIn,
  rootFingerprint,
  verifyBundle,
  verifyReport,
} from '@trustmonitor/evidence';
import { Unpacker } from '@trustmonitor/evidence/files';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { ReportFile, RootFile } from '@trustmonitor/protocol';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { OPENED, RESOLVED } from '../../../../evidence/test/fixture/attempts.ts';
import { bundleOf, incidentFixture } from '../../../../evidence/test/fixture/incident.ts';
import { AGENTS } from '../../../../evidence/test/fixture/network.ts';
import { writeReport } from '../../../../evidence/test/fixture/report-attempts.ts';
import { World } from '../../../../evidence/test/fixture/world.ts';
import { reportFile, withHistory } from '../../../../evidence/test/fixture/uptime.ts';
import { incidentDocument, type Row } from '../../../src/publishing/documents/content.ts';
import { renderPdf, type Printable } from '../../../src/publishing/documents/pdf/render.ts';
import { composeReport } from '../../../src/publishing/documents/report/load.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor } from '../../support/rows.ts';

const textOf = (document: Printable) =>
  [
    document.title,
    ...(document.kind === 'report'
      ? document.appendix
      : [...document.sections, document.appendix]
    ).flatMap(({ heading, rows }) => [
      heading,
      ...rows.map(([label, text]) => `${label}: ${text}`),
    ]),
  ].join('\n');

const { database } = await testStore();
// No font of a PDF has Devanagari.
await insertMonitor(database, 'checkout', { name: 'दुकान' });

function reportDocument(file: Uint8Array, root: RootFile) {
  const { report: envelope } = JSON.parse(decodeUtf8(file)) as ReportFile;
  const period = periodIn(
    parseUptimeStatement(payloadOf(envelope, envelope.payloadType)).predicate,
  );
  const deps = {
    database,
    keyRings: { root },
    publicUrl: 'https://tm.example',
    retention: { rawDays: 14 },
    clock: () => period.toMs,
  };
  return composeReport(deps, { group: null, period, presentation: {} }, [file]);
}

const cwd = mkdtempSync(join(tmpdir(), 'tm-document-'));
afterAll(() => rmSync(cwd, { recursive: true }));
const run = (program: string, ...args: string[]) =>
  execFileSync(program, args, { cwd, encoding: 'utf8' });
const lacks = (program: string): boolean => spawnSync(program, ['--help']).error !== undefined;

const SITE = 'https://monitor.example';
const { net, bytes, steps } = incidentFixture();
const incident = incidentDocument(bytes, net.root, SITE);
const ODD = 'Zürich Київ क <b>&) \u202e\u0000';
const rows = Array.from({ length: 120 }, (_, i): Row => [
  `row ${i}`,
  i === 50 ? 'line\n'.repeat(90) : ODD,
]);
const [world, vouched] = [new World(), new World()];
const report = await reportDocument(reportFile(net, [bytes]), net.root);
const DOCUMENTS = {
  edited: await reportDocument(
    writeReport(world, 'proven-down', (honest) => honest),
    world.root,
  ),
  named: incidentDocument(vouched.incident(AGENTS, OPENED, RESOLVED), vouched.root, SITE),
  incident,
  report,
  long: { ...incident, title: ODD, sections: [{ heading: 'Rows', rows }] },
};
for (const [name, document] of Object.entries(DOCUMENTS)) {
  writeFileSync(join(cwd, `${name}.pdf`), await renderPdf(document));
}

test.for([
  [
    'incident',
    [
      'was down for 1 min on 31 January 2026, confirmed from 2 of 3 regions',
      'us-east (aws) HTTP 503 Service Unavailable',
    ],
  ],
  [
    'report',
    [
      '88.6792 % over the 8 min 50 s measured (88.3333 % of the period)',
      'checkout was available 88.67 % of the time measured, with one outage.',
      rootFingerprint(net.root),
    ],
  ],
  ['long', ['row 119 Zürich Київ [U+0915] <b>&) [U+202E][U+0000]']],
] as const)(
  '%s.pdf has its text, and the evidence byte for byte',
  { tags: 'scenario' },
  ([name, phrases], { skip }) => {
    skip(lacks('pdfdetach'), 'needs poppler-utils');
    const text = run('pdftotext', '-layout', `${name}.pdf`, '-').replaceAll(/\s+/g, ' ');
    for (const phrase of phrases) expect(text).toContain(phrase);
    run('pdfdetach', '-saveall', `${name}.pdf`);
    const evidence = DOCUMENTS[name].files[0]!;
    expect(readFileSync(join(cwd, `${evidence.name}.json`)).equals(evidence.bytes)).toBe(true);
  },
);

test.for(['incident', 'report'] as const)(
  'the verifier takes %s.pdf, which says where to get one',
  (name) => {
    const { evidence, refused } = new Unpacker().add(
      'a.pdf',
      readFileSync(join(cwd, `${name}.pdf`)),
    );
    const signed = DOCUMENTS[name].files[0]!;
    expect([evidence.map((one) => one.name), refused]).toEqual([[`a.pdf/${signed.name}.json`], []]);
    expect(Buffer.from(evidence[0]!.bytes).equals(signed.bytes)).toBe(true);
    expect(textOf(DOCUMENTS[name])).toMatch(/\/verify\sOpen this PDF on that page/);
  },
);

test('a report says that its checks changed, and its appendix how, and what is not proven', () => {
  const text = textOf(DOCUMENTS.edited);
  expect(DOCUMENTS.edited.notes).toContain(
    'The checks were changed in this period; the appendix says how.',
  );
  expect(text).toContain('20 times, at intervals from 10 s to 10 min');
  expect(text).toContain('1 edit; changed in this period: the interval');
  expect(text).toContain('revision 2: interval changed from 10 s to 10 min');
  expect(text).toContain('does not prove that it lists every incident');
  expect(text).toContain('log audit --monitor checkout');
});

test.for([
  ['report', net.root, 1],
  ['edited', world.root, 2],
] as const)('the appendix of %s has the grade of `verify`', ([name, root, level]) => {
  const { grade } = verifyReport(DOCUMENTS[name].files[0]!.bytes, root, { verifier: nodeVerifier });
  const text = textOf(DOCUMENTS[name]);
  expect(text).toContain(`Grade ${level} of 3. ${grade!.sentence} ${grade!.trust}`);
  for (const note of [...grade!.notes, grade!.raise!])
    expect(text).toContain(note.replaceAll('`', ''));
});

test('a report that does not verify says so instead of its result', async () => {
  const forged = reportFile(net, [bytes], (predicate) => ({
    ...predicate,
    figure: { ...predicate.figure, availabilityPpm: 1_000_000 },
  }));
  const document = await reportDocument(forged, net.root);
  expect(document.result).toEqual({
    sentence: expect.stringContaining('Do not rely on this report'),
    tone: 'bad',
  });
  expect(textOf(document)).toContain('No grade: The file does not verify');
});

test.for([
  ['incident', net.root, 1],
  ['named', vouched.root, 2],
] as const)(
  '%s.pdf begins with the grade of `verify`',
  { tags: 'scenario' },
  ([name, root, level], { skip }) => {
    skip(lacks('pdftotext'), 'needs poppler-utils');
    const { grade } = verifyBundle(DOCUMENTS[name].files[0]!.bytes, root, {
      verifier: nodeVerifier,
    });
    const text = run('pdftotext', '-layout', '-l', '1', `${name}.pdf`, '-').replaceAll(/\s+/g, ' ');
    expect(text).toContain(`Grade ${level} of 3 ${grade!.sentence}`);
    for (const note of [...grade!.notes, grade!.raise!]) {
      expect(text).toContain(note.replaceAll('`', ''));
    }
    const rows = DOCUMENTS[name].sections.flatMap((section) => section.rows);
    expect(rows).toContainEqual([`Grade ${level} of 3`, grade!.sentence, grade!.colour]);
  },
);

test('an incident that a pause ended is not called resolved', async () => {
  const { predicate } = steps[0]!;
  const { recordedAt } = steps[1]!.predicate;
  const pause = {
    ...predicate,
    step: 'amend' as const,
    rounds: [],
    votes: [],
    recordedAt,
    resolvedAt: recordedAt,
    amendment: { reason: 'paused: not checked' },
  };
  const paused = bundleOf(net, [steps[0]!, { predicate: pause, proofs: [] }]);
  const ofIncident = textOf(incidentDocument(paused, net.root, SITE));
  const ofReport = textOf(await reportDocument(reportFile(net, [paused]), net.root));
  expect(ofIncident).toContain('was down for at least 1 min');
  expect(ofReport).toMatch(/closed 31 January 2026, \S+ UTC, without being seen up again/);
  expect(ofIncident + ofReport).not.toMatch(/resolved/i);
  expect(textOf(DOCUMENTS.report)).toContain('; resolved 31 January 2026');
});

test('a report from before its monitor existed says so', async () => {
  const early = reportFile(net, [], (predicate) => {
    const report = withHistory(predicate);
    const revisions = report.history!.revisions.map((one) => ({ ...one, since: report.to }));
    return { ...report, rounds: 0, history: { revisions, drains: [] } };
  });
  const text = textOf(await reportDocument(early, net.root));
  expect(text).toMatch(/^Uptime of दुकान, 31 January 2026\n/);
  expect(text).toContain('Checked: never: the monitor was created later');
});

test('all conform to PDF/A-3b', { tags: 'scenario' }, ({ skip }) => {
  skip(lacks('verapdf'), 'needs verapdf');
  const files = Object.keys(DOCUMENTS).map((name) => `${name}.pdf`);
  const { stdout } = spawnSync('verapdf', ['--flavour', '3b', '--format', 'text', '-v', ...files], {
    cwd,
    encoding: 'utf8',
  });
  expect(stdout.match(/^PASS /gm) ?? [], stdout).toHaveLength(files.length);
});
