/** Reads a status page file and embeds its logo. */
import {
  inputParserOf,
  parseNamingSlips,
  StatusPage,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { parseDocument } from 'yaml';
import { readTextFile } from '../../platform/read-within.ts';
import { logoUrlOf, coerceTypes } from '@trustmonitor/import/monitors-file';
import { readNamedFile } from '../../platform/monitors-file/read-sources.ts';

const parser = inputParserOf(StatusPage);

/** Throws `config.invalid` with the file, and the line or the field. */
export async function readStatusPage(file: string): Promise<StatusPage> {
  const refused = (cause: unknown): never => {
    const message = cause instanceof Error ? cause.message : String(cause);
    throw new TrustMonitorError('config.invalid', message, { where: file, cause });
  };
  const text = await readTextFile(file, refused);
  try {
    return parser.parse(withLogo(parseNamingSlips(text, valueOf), file), file);
  } catch (error) {
    return refused(error);
  }
}

/** `title: 2027` is text, as in monitors files. */
function valueOf(text: string): unknown {
  const document = parseDocument(text);
  const [error] = document.errors;
  if (error !== undefined) throw error;
  coerceTypes(document, StatusPage);
  return document.toJS();
}

function withLogo(page: unknown, file: string): unknown {
  if (typeof page !== 'object' || page === null || !('logo' in page)) return page;
  if (typeof page.logo !== 'string') return page;
  const read = logoUrlOf(page.logo, file, readNamedFile);
  if ('what' in read) throw new Error(`/logo: ${read.what}`);
  return { ...page, logo: read.url };
}
