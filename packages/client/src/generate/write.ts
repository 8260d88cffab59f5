/** Writes the Python and Go clients: the transports in `runtime/` plus the generated code. */
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { goOf } from './go.ts';
import { Model, type Document } from './model.ts';
import { pythonOf } from './python.ts';

/** Writes `python/` and `go/` in `folder`, from the OpenAPI document of the server at `url`. */
export async function writeClients(url: string, folder: string): Promise<void> {
  const response = await fetch(`${url.replace(/\/(?:openapi\.json)?$/, '')}/openapi.json`);
  if (!response.ok) throw new Error(`${response.url} answered HTTP ${response.status}`);
  const model = new Model((await response.json()) as Document);
  const [python, go] = [pythonOf(model), goOf(model)];
  await cp(new URL('../../runtime', import.meta.url), folder, { recursive: true });
  await writeFile(join(folder, 'python/trustmonitor/__init__.py'), python);
  await writeFile(join(folder, 'go/api.go'), go);
}
