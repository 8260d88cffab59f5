// What the bundles of `dist/program` have in common.
import { readFile } from 'node:fs/promises';
import { basename, relative, sep } from 'node:path';
import { ROOT, StepFailed } from '../steps.mjs';

export const FONTS = [
  '@expo-google-fonts/inter/400Regular/Inter_400Regular.ttf',
  '@expo-google-fonts/inter/600SemiBold/Inter_600SemiBold.ttf',
  'dejavu-fonts-ttf/ttf/DejaVuSans.ttf',
];
/** Dependencies' data files for PDF generation, and where the bundled code expects them. */
export const PDF_DATA = {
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
};

/** esbuild holds about 25 times the size of a call's sources in memory, and the build must fit in 512 MB. */
const MOST_SOURCE_BYTES = 7_500_000;

/** esbuild's `build`, in memory. It fails on every machine if a small one would run out of memory. */
export async function buildWithinBudget(options) {
  // Imported lazily: loading it takes longer than the freshness check.
  const { build } = await import('esbuild');
  const result = await build({ ...options, write: false });
  const inputs = Object.entries(result.metafile.inputs);
  const bytes = inputs.reduce((sum, [, input]) => sum + input.bytes, 0);
  if (bytes <= MOST_SOURCE_BYTES) return result;
  throw new StepFailed(
    `one call of esbuild has ${bytes} bytes of sources, ending with ${inputs.at(-1)[0]}; ${MOST_SOURCE_BYTES} is the limit. ` +
      'Import less, or divide the call.',
  );
}

const OUR_MODULES = /[\\/]packages[\\/][^\\/]+[\\/]dist[\\/].*\.js$/;

export const samePlaces = {
  name: 'same-places',
  setup(build) {
    build.onLoad({ filter: OUR_MODULES }, async ({ path }) => ({
      contents: inSamePlace(path, await readFile(path, 'utf8')),
    }));
  },
};

/** Rewrites `import.meta` so that each of our modules sees its unbundled path. */
function inSamePlace(path, source) {
  // The bundled verifier has its page beside it.
  const place = relative(ROOT, path)
    .replaceAll(sep, '/')
    .replace('/dist/commands/evidence/verify/verifier.js', '/dist/verifier/verifier.js');
  return source
    .replaceAll(
      /import\.meta\.resolve\(['"]@trustmonitor\/([a-z]+)['"]\)/g,
      (_call, name) => `(__root+'packages/${name}/dist/index.js')`,
    )
    .replaceAll(
      /import\.meta\.resolve\("([^"]+\.ttf)"\)/g,
      (_call, font) => `(__root+'${PDF_DATA[font]}')`,
    )
    .replaceAll('import.meta.url', `(__root+${JSON.stringify(place)})`);
}

/**
 * V8 keeps the source in memory, at two bytes per character if any character needs two. esbuild
 * does not escape such characters in regular expressions.
 */
export function toAscii(code) {
  const escape = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return code.replaceAll(/[\u0080-\uffff]/g, escape);
}

/** Loads our modules from `read`. esbuild drops the unused parts of TypeBox only from an `import * as`. */
export const plainNamespaces = (read) => ({
  name: 'plain-namespaces',
  setup(build) {
    build.onLoad({ filter: OUR_MODULES }, async ({ path }) => ({
      contents: inSamePlace(path, read(path)).replace(
        /^import Type(?:, \{\s*\})? from ['"]typebox['"]/m,
        "import * as Type from 'typebox'",
      ),
    }));
  },
});
