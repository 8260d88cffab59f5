// The gates that every change passes, by the names of their scripts in package.json.
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { lastLines, ROOT, runQuietly } from '../steps.mjs';

/** The slowest of each stage comes first. The second stage reads the declarations that `types` writes. */
const STAGES = [
  ['types', 'format:check'],
  ['lint', 'deps', 'unused'],
];

const AT_ONCE = 2;
const FAILED_OUTPUT_LINES = 200;

/**
 * Runs gates two at a time and prints each one's duration. The output of failed gates is shown at
 * the end.
 * @returns {Promise<{ passed: number, failed: number }>}
 */
export async function runGates() {
  const tally = { passed: 0, failed: 0 };
  const outputs = [];
  const runOne = async (name) => {
    const started = performance.now();
    const { ok, output, note } = await runCached(name);
    const seconds = ((performance.now() - started) / 1000).toFixed(1);
    process.stdout.write(`${ok ? 'ok    ' : 'FAILED'} ${name.padEnd(14)} ${seconds} s${note}\n`);
    if (!ok) outputs.push(`\nFAILED ${name}\n${lastLines(output, FAILED_OUTPUT_LINES)}\n`);
    tally[ok ? 'passed' : 'failed'] += 1;
  };
  for (const gates of STAGES) {
    const queue = gates.values();
    const worker = async () => {
      for (const name of queue) await runOne(name);
    };
    await Promise.all(Array.from({ length: AT_ONCE }, worker));
  }
  process.stdout.write(outputs.join(''));
  return tally;
}

/**
 * Runs a gate's script through turbo, which reuses an earlier success if the gate's inputs
 * (turbo.json) are unchanged. The cache is local, and telemetry is off.
 */
async function runCached(name) {
  const turbo = join(ROOT, 'node_modules/turbo/bin/turbo');
  const result = await runQuietly(process.execPath, [turbo, 'run', name, '--only', '--ui=stream'], {
    ...process.env,
    TURBO_TELEMETRY_DISABLED: '1',
    DO_NOT_TRACK: '1',
    FORCE_COLOR: '0',
    // Part of every task's hash, so results are not reused across Node versions.
    TM_RUNTIME: `${process.version} ${process.platform} ${process.arch}`,
  });
  return { ...result, note: / 1 cached/.test(result.output) ? ' (nothing changed)' : '' };
}
