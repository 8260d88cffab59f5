/** Loads a copy of some source with one fault in it. */
import { build } from 'esbuild';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { expect } from 'vitest';

interface Fault {
  readonly path: string;
  readonly from: string;
  readonly to: string;
}

/** Returns the exports of `entry`. Only the files that match `copied` are copied, and all others are shared. */
export async function plant<Exports>(
  entry: { readonly contents: string; readonly resolveDir: string },
  { path, from, to }: Fault,
  copied = /./,
): Promise<Exports> {
  const parts = readFileSync(path, 'utf8').split(from);
  expect(parts, `${path} must have "${from}" once`).toHaveLength(2);
  const { outputFiles } = await build({
    stdin: entry,
    bundle: true,
    packages: 'external',
    format: 'cjs',
    write: false,
    plugins: [
      {
        name: 'plant',
        setup(plugin) {
          plugin.onResolve({ filter: /^\./ }, (one) => {
            const file = resolve(one.resolveDir, one.path);
            return copied.test(file) ? undefined : { path: file, external: true };
          });
          plugin.onLoad({ filter: /\.ts$/ }, (one) =>
            one.path === path ? { contents: parts.join(to), loader: 'ts' } : undefined,
          );
        },
      },
    ],
  });
  const module = { exports: {} };
  // oxlint-disable-next-line typescript/no-implied-eval -- runs the bundle that was just built
  const run = new Function('module', 'require', outputFiles[0]!.text) as (
    ...all: unknown[]
  ) => void;
  run(module, createRequire(path));
  return module.exports as Exports;
}
