// Collects the licence of each bundled package, as those licences require.
import { readdir, readFile } from 'node:fs/promises';
import { join, sep } from 'node:path';

/** `modules` are the absolute paths of bundled files, and `notices` those of works whose package lacks them. */
export async function licences(
  modules: readonly string[],
  notices: readonly string[] = [],
): Promise<string> {
  const folders = new Set(
    modules.flatMap(
      (id) => /^(.*\/node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(id.replaceAll(sep, '/'))?.[1] ?? [],
    ),
  );
  const texts = await Promise.all([...folders].map(licenceOf));
  return [...new Set([...texts, ...notices])].toSorted().join(`\n${'-'.repeat(72)}\n\n`);
}

async function licenceOf(folder: string): Promise<string> {
  const { name, version, license } = JSON.parse(
    await readFile(join(folder, 'package.json'), 'utf8'),
  ) as Record<'name' | 'version' | 'license', string>;
  // A package of fonts has a second licence for them.
  const files = (await readdir(folder)).filter((entry) => /^licen[cs]e(?!s$)/i.test(entry));
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')));
  // Some packages name their licence and leave its text out.
  const text = texts.join('\n') || ((await licenceInReadme(folder)) ?? `Licence: ${license}`);
  return `${name} ${version}\n\n${text.trim()}\n`;
}

/** Undefined unless the README has a section with the notice. */
async function licenceInReadme(folder: string): Promise<string | undefined> {
  const readme = await readFile(join(folder, 'README.md'), 'utf8').catch(() => '');
  const section = readme.split(/^#+ /m).find((one) => /^licen[cs]e\b[^]*copyright/i.test(one));
  return section?.replace(/^.*/, '');
}
