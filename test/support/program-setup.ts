/** Rebuilds `dist/program` once per end-to-end run. */
import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';

const ROOT = resolve(import.meta.dirname, '../..');

export default function setup(): void {
  const script = join(ROOT, 'scripts/build/program.ts');
  execFileSync(process.execPath, [script], { cwd: ROOT, stdio: 'inherit' });
}
