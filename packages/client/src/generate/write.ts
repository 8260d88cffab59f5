/** Writes the clients: the generated code, with the transports in `runtime/` and this package's own sources. */
import { cp, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { goOf } from './go.ts';
import { Model, type Document } from './model.ts';
import { pythonOf } from './python.ts';
import { writeTypeScript, type TypedDocument } from './typescript.ts';

const PACKAGE = new URL('../../', import.meta.url);
const API_TYPES = 'openapi.ts';

/** Writes `typescript/`, `python/` and `go/` in `folder`. `source` is a server's URL, or the file of its OpenAPI document. */
export async function writeClients(source: string, folder: string): Promise<void> {
  const document = await readDocument(source);
  const model = new Model(document as Document);
  const [python, go] = [pythonOf(model), goOf(model)];
  await cp(new URL('runtime', PACKAGE), folder, { recursive: true });
  await writeFile(join(folder, 'python/trustmonitor/__init__.py'), python);
  await writeFile(join(folder, 'go/api.go'), go);
  await writePackage(writeTypeScript(document as TypedDocument), join(folder, 'typescript'));
}

async function readDocument(source: string): Promise<unknown> {
  if (!/^https?:\/\//.test(source)) return JSON.parse(await readFile(source, 'utf8'));
  const response = await fetch(`${source.replace(/\/(?:openapi\.json)?$/, '')}/openapi.json`);
  if (!response.ok) throw new Error(`${response.url} answered HTTP ${response.status}`);
  return response.json();
}

/**
 * Node.js strips no types in node_modules, so each source gets its JavaScript beside it. The sources serve as the
 * declarations, and are exempt from the options of the user's compiler.
 */
async function writePackage(apiTypes: string, folder: string): Promise<void> {
  const read = (path: string): Promise<string> => readFile(new URL(path, PACKAGE), 'utf8');
  await mkdir(folder, { recursive: true });
  for (const name of await readdir(new URL('src', PACKAGE))) {
    if (!name.endsWith('.ts') || name === API_TYPES) continue;
    const source = (await read(`src/${name}`)).replaceAll(/(?<=from '\.\/[\w-]+)\.ts'/g, ".js'");
    await writeFile(join(folder, name), `// @ts-nocheck\n${source}`);
    await writeFile(join(folder, name.replace(/ts$/, 'js')), stripTypeScriptTypes(source));
  }
  await writeFile(join(folder, 'openapi.d.ts'), apiTypes);
  await writeFile(join(folder, 'README.md'), await read('README.md'));
  const fields = JSON.parse(await read('package.json')) as object;
  const manifest = { ...fields, exports: './index.js', files: undefined, scripts: undefined };
  await writeFile(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
}
