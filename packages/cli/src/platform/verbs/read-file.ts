/** Reads the file of one resource, and embeds the logos and the style sheet of a status page. */
import { quoteError, parseNamingSlips, TrustMonitorError } from '@trustmonitor/protocol';
import { readYamlValue } from '@trustmonitor/import/yaml';
import { readTextFile } from '@trustmonitor/cli-base/read-within';
import {
  PAGE_FILE_FIELDS,
  readPageFile,
  coerceTypes,
  type SchemaNode,
} from '@trustmonitor/import/monitors-file';
import { readNamedFile } from '@trustmonitor/cli-base/monitors-file/read-sources';

/** Throws `config.invalid` with the file, and the line or the field. */
export async function readResourceFile<T>(
  file: string,
  schema: SchemaNode,
  parse: (value: unknown) => T,
): Promise<T> {
  const refused = (cause: unknown): never => {
    throw new TrustMonitorError('config.invalid', quoteError(cause), { where: file, cause });
  };
  const text = await readTextFile(file, (cause) => {
    const isMissing = (cause as NodeJS.ErrnoException).code === 'ENOENT';
    throw new TrustMonitorError(
      'config.invalid',
      isMissing ? `there is no file ${file}` : `the file ${file} cannot be read`,
      {
        where: file,
        hint: 'check the path and who may read it',
        cause,
      },
    );
  });
  try {
    return parse(
      withPageFiles(
        parseNamingSlips(text, (yaml) => parseYaml(yaml, schema)),
        file,
      ),
    );
  } catch (error) {
    return refused(error);
  }
}

/** `title: 2027` is text, as in monitors files. */
export function parseYaml(text: string, schema: SchemaNode): unknown {
  return readYamlValue(text, { prepare: (document) => coerceTypes(document, schema) });
}

function withPageFiles(page: unknown, file: string): unknown {
  if (typeof page !== 'object' || page === null) return page;
  const inlined = PAGE_FILE_FIELDS.flatMap((field) => {
    const value = (page as Record<string, unknown>)[field];
    if (typeof value !== 'string') return [];
    const read = readPageFile(field, value, file, readNamedFile);
    if ('what' in read) throw new Error(`${field}: ${read.what}`);
    return [[field, read.text] as const];
  });
  return inlined.length === 0 ? page : { ...page, ...Object.fromEntries(inlined) };
}
