// Our modules as the program's bundles take them: without types, and with the places that they have in the program.
import { globSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { ROOT } from '../steps.mjs';

/** esbuild takes a quarter of a megabyte for each. */
export const MODULES_AT_ONCE = 400;

const texts = new Map<string, string>();

/** Relative to the repository's root, like all paths of modules here. */
export const toModulePath = (file: string): string => relative(ROOT, file).replaceAll(sep, '/');

/** Installed units and agents name the program's files, so these stay in `dist`. */
export const placeInProgram = (path: string): string =>
  path.replace('/src/', '/dist/').replace(/\.ts$/, '.js');

/** The module that a relative specifier, or that of one of our packages, leads to. */
export const resolveModule = (specifier: string, from: string): string =>
  toModulePath(
    specifier.startsWith('.')
      ? join(ROOT, from, '..', specifier)
      : fileURLToPath(import.meta.resolve(specifier)),
  );

/** Reads the modules for `readModule`. esbuild prints each import and export in one form, which patterns can then find. */
export async function loadModules(): Promise<void> {
  const exclude = ['packages/client/src/openapi.ts'];
  const waiting = globSync('packages/!(console|testkit)/src/**/*.ts', { cwd: ROOT, exclude });
  while (waiting.length > 0) {
    const { outputFiles } = await build({
      absWorkingDir: ROOT,
      entryPoints: waiting.splice(0, MODULES_AT_ONCE),
      outbase: ROOT,
      outdir: ROOT,
      target: 'node26',
      charset: 'utf8',
      tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
      write: false,
      logLevel: 'error',
    });
    for (const { path, text } of outputFiles) {
      texts.set(toModulePath(path).replace(/\.js$/, '.ts'), text);
    }
  }
}

export function readModule(path: string): string {
  const text = texts.get(path);
  if (text === undefined) throw new Error(`the program imports ${path}, which does not exist`);
  return text;
}
