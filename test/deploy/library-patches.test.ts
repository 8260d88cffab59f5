/** The build refuses a library that an update has changed under its patch. */
// @module-tag main
import { cp, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import {
  onlyAgentOfUndici,
  plainGuardsOfTypebox,
  postgresOnNode,
  undiciWithoutHttp2,
} from '../../scripts/build/library-patches.ts';

const MODULES = resolve(import.meta.dirname, '../../node_modules');

/** A copy of the installed library. */
async function copyLibrary(library: string, plugin: Plugin, entry: string) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-patches-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const locate = (file: string) => join(folder, 'node_modules', library, file);
  await cp(join(MODULES, library), locate(''), { recursive: true });
  const bundle = async (file = entry) => {
    const { outputFiles } = await build({
      absWorkingDir: folder,
      entryPoints: [locate(file)],
      nodePaths: [MODULES],
      bundle: true,
      platform: 'node',
      write: false,
      metafile: true,
      logLevel: 'silent',
      plugins: [plugin],
    });
    return outputFiles[0]!.text;
  };
  const edit = async (file: string, from: string, to: string) =>
    writeFile(locate(file), (await readFile(locate(file), 'utf8')).replaceAll(from, to));
  return { locate, bundle, edit };
}

test.each([
  ['pg', 'lib/stream.js', postgresOnNode, 'typeof Response'],
  ['undici', 'index.js', onlyAgentOfUndici, 'Dispatcher.prototype'],
  ['undici', 'lib/dispatcher/client-h2.js', undiciWithoutHttp2, 'connectH2'],
])('%s fails the build once its %s has other code', async (library, file, plugin, code) => {
  const { bundle, edit } = await copyLibrary(library, plugin, file);
  await bundle();
  await edit(file, code, 'somethingElse');
  await expect(bundle()).rejects.toThrow(
    `the patch of ${library} no longer applies: node_modules/${library}/${file} lacks \``,
  );
});

test('a library fails the build once the patched file has moved', async () => {
  const { bundle, locate } = await copyLibrary('pg', postgresOnNode, 'lib/stream.js');
  expect(await bundle()).toContain('Response = void 0');
  await rename(locate('lib/stream.js'), locate('lib/socket.js'));
  await expect(bundle('lib/socket.js')).rejects.toThrow(
    'the patch of pg no longer applies: it changed no file of node_modules/pg/. Adapt it in scripts/build/library-patches.ts',
  );
});

test('TypeBox fails the build once it imports its guards in another way', async () => {
  const file = 'build/probe.mjs';
  const { bundle, edit, locate } = await copyLibrary('typebox', plainGuardsOfTypebox, file);
  await writeFile(locate(file), "import { Guard } from './guard/index.mjs'; Guard.IsString('');");
  expect(await bundle()).toContain('IsString("")');
  await edit(file, '{ Guard }', '{ NativeGuard as Guard }');
  await expect(bundle()).rejects.toThrow('probe.mjs imports the unknown guard NativeGuard');
  await writeFile(locate(file), "export * from './guard/guard.mjs';");
  await expect(bundle()).rejects.toThrow('it changed no file of node_modules/typebox/');
});
