/** Benchmarks are untyped scripts that no test runs, so a refactoring can break them unnoticed. */
import { readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { expect, test } from 'vitest';

const BENCH = resolve(import.meta.dirname, '../../bench');

const withoutLibraries: Plugin = {
  name: 'without-libraries',
  setup: (bundler) =>
    bundler.onResolve({ filter: /^[@a-z]/ }, ({ path }) =>
      path.startsWith('@trustmonitor/') ? null : { external: true },
    ),
};

test('benchmarks import only what exists', async () => {
  const scripts = readdirSync(BENCH, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.mjs'))
    .map((name) => `import './${name}';`);
  expect(scripts).toContain("import './storage/main.mjs';");
  const { errors } = await build({
    stdin: { contents: scripts.join('\n'), resolveDir: BENCH },
    bundle: true,
    write: false,
    ignoreAnnotations: true,
    platform: 'node',
    format: 'esm',
    plugins: [withoutLibraries],
    logLevel: 'silent',
  });
  expect(errors).toEqual([]);
});
