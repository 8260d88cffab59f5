/** The package as `npm pack` makes it in a checkout. Node.js strips no types in node_modules, so it must export JavaScript. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

test('`npm pack` exports the built client, and leaves the checkout as it was', () => {
  const folder = mkdtempSync(join(tmpdir(), 'tm-client-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const manifest = join(folder, 'packages/client/package.json');
  mkdirSync(join(manifest, '..'), { recursive: true });
  cpSync(new URL('../../../package.json', import.meta.url), join(folder, 'package.json'));
  cpSync(new URL('../package.json', import.meta.url), manifest);
  const before = readFileSync(manifest, 'utf8');
  const run = (program: string, ...args: string[]): string =>
    execFileSync(program, args, { cwd: folder, encoding: 'utf8' });

  const archive = run('npm', 'pack', '--silent', '-w', '@trustmonitor/client').trim();

  const packed: unknown = JSON.parse(run('tar', '-xOf', archive, 'package/package.json'));
  expect(packed).toMatchObject({ exports: './dist/index.js' });
  expect(readFileSync(manifest, 'utf8')).toBe(before);
});
