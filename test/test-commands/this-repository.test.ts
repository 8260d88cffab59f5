/** Which tests the commands choose in this repository, and what the summary says when no test has failed. */
// @module-tag main
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ALLOWED_SKIPS } from '../../scripts/tests/allowed-skips.ts';
import { runVitest } from '../../scripts/tests/run-vitest.ts';
import { listTestFiles, readSource } from '../../scripts/tests/files.ts';
import { GATE, MAIN } from '../../scripts/tests/selection.ts';
import { TestSummary } from '../../scripts/tests/summary.ts';

test('a name that matches no file is refused, also beside one that does', async () => {
  await expect(
    runVitest(['./test/incidents/outage.test.ts:12', 'incidents/outtage']),
  ).rejects.toThrow(
    "No test file matches incidents/outtage. Write a file's path, or a part of it.",
  );
});

test('`npm test` has the unit tests, the simulator, the released surface and the main job', () => {
  expect(listTestFiles().filter(MAIN.hasFile)).toEqual(
    expect.arrayContaining([
      'packages/quorum/test/engine.test.ts',
      'test/sim/simulator.test.ts',
      'test/released/surface.test.ts',
      'test/incidents/main-job.test.ts',
    ]),
  );
});

test('the gate has a file from each folder of test/', () => {
  const listFolders = (files: string[]) =>
    new Set(files.flatMap((file) => /^test\/[^/]+/.exec(file) ?? []));
  expect(listFolders(listTestFiles().filter(GATE.hasFile))).toEqual(listFolders(listTestFiles()));
});

test('an unhandled error fails the run, and is named with its file', () => {
  const summary = new TestSummary();
  const error = { message: 'stray', VITEST_TEST_PATH: join(import.meta.dirname, 'some.test.ts') };
  summary.onTestRunEnd([], [error], 'failed');
  expect(summary.failed).toBe(1);
  expect(summary.otherFailures).toEqual([
    'an unhandled error while test/test-commands/some.test.ts ran: stray',
  ]);
});

test('a run without tests fails, and says so', () => {
  const summary = new TestSummary();
  summary.onTestRunEnd([], [], 'passed');
  expect(summary.failed).toBe(1);
  expect(summary.otherFailures).toEqual(['no test ran; any reason is further up']);
});

test('every allowed skip is still in its file', () => {
  for (const [file, reasons] of Object.entries(ALLOWED_SKIPS)) {
    for (const reason of reasons) expect(readSource(file), file).toContain(`'${reason}')`);
  }
});
