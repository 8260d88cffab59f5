// What the bundles of `dist/program` have in common.
import { basename } from 'node:path';
import { build, type BuildOptions, type Metafile, type OutputFile, type Plugin } from 'esbuild';
import { placeInProgram, readModule, resolveModule, toModulePath } from './modules.ts';
import { ROOT, StepFailed } from '../steps.mjs';

export const FONTS = [
  '@expo-google-fonts/inter/400Regular/Inter_400Regular.ttf',
  '@expo-google-fonts/inter/600SemiBold/Inter_600SemiBold.ttf',
  'dejavu-fonts-ttf/ttf/DejaVuSans.ttf',
];
/** Dependencies' data files for PDF generation, and where the bundled code expects them. */
export const PDF_DATA: Readonly<Record<string, string>> = {
  ...Object.fromEntries(FONTS.map((font) => [font, `packages/shared/data/${basename(font)}`])),
  'pdfkit/js/data/sRGB_IEC61966_2_1.icc': 'packages/shared/data/sRGB_IEC61966_2_1.icc',
  'unicode-properties/data.trie': 'packages/shared/data.trie',
};

export const OPTIONS = {
  absWorkingDir: ROOT,
  bundle: true,
  platform: 'node',
  target: 'node26',
  // Keep identifiers, so that users' stack traces are readable.
  minifySyntax: true,
  minifyWhitespace: true,
  legalComments: 'none',
  // Optional native add-ons of `pg` and `ws`.
  external: ['pg-native', 'bufferutil', 'utf-8-validate'],
  metafile: true,
  logLevel: 'error',
} satisfies BuildOptions;

export interface Built {
  readonly outputFiles: OutputFile[];
  readonly metafile: Metafile;
}

/** esbuild holds about 25 times the size of a call's sources in memory, and the build must fit in 512 MB. */
const MOST_SOURCE_BYTES = 7_500_000;

/** esbuild's `build`, in memory. It fails on every machine if a small one would run out of memory. */
export async function buildWithinBudget(options: BuildOptions): Promise<Built> {
  const result = await build({ ...options, metafile: true, write: false });
  const inputs = Object.entries(result.metafile.inputs);
  const bytes = inputs.reduce((sum, [, input]) => sum + input.bytes, 0);
  if (bytes <= MOST_SOURCE_BYTES) return result;
  throw new StepFailed(
    `one call of esbuild has ${bytes} bytes of sources, ending with ${inputs.at(-1)?.[0]}; ${MOST_SOURCE_BYTES} is the limit. ` +
      'Import less, or divide the call.',
  );
}

const OUR_MODULES = /[\\/]packages[\\/][^\\/]+[\\/]src[\\/].*\.ts$/;

/** Loads our modules from `read`, which takes their paths. */
export const ourModules = (read = readModule): Plugin => ({
  name: 'our-modules',
  setup(bundle) {
    bundle.onLoad({ filter: OUR_MODULES }, ({ path: file }) => {
      const path = toModulePath(file);
      return { contents: inProgram(path, read(path)) };
    });
  },
});

/** Rewrites `import.meta`, so that a module sees its own place in the program, and those of the files that it resolves. */
function inProgram(path: string, source: string): string {
  const refer = (place: string): string => `(__root+${JSON.stringify(place)})`;
  return source
    .replaceAll(/import\.meta\.resolve\(\s*"([^"]+)"\s*\)/g, (_call, specifier: string) =>
      refer(PDF_DATA[specifier] ?? placeInProgram(resolveModule(specifier, path))),
    )
    .replaceAll('import.meta.url', refer(placeInProgram(path)));
}

/**
 * V8 keeps the source in memory, at two bytes per character if any character needs two. esbuild
 * does not escape such characters in regular expressions.
 */
export function toAscii(code: string): string {
  const escape = (character: string) =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return code.replaceAll(/[\u0080-\uffff]/g, escape);
}

/** Like `ourModules`. esbuild drops the unused parts of TypeBox only from an `import * as`. */
export const plainNamespaces = (read: typeof readModule): Plugin =>
  ourModules((path) =>
    read(path).replace(
      /^import Type(?:, \{\s*\})? from ['"]typebox['"]/m,
      "import * as Type from 'typebox'",
    ),
  );
