/** Reads a status page file and embeds its logo. */
import {
  decodeText,
  inputParserOf,
  parseNamingSlips,
  StatusPage,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { parseDocument } from 'yaml';
import { readFile } from 'node:fs/promises';
import { dirname, extname, resolve } from 'node:path';
import { coerceTypes } from '../../monitors-file/types-wanted.ts';

const LOGO_TYPES: Readonly<Record<string, string>> = {
  '.png': 'image/png',
  '.webp': 'image/webp',
  '.jpg': 'image/jpeg',
  '.jpeg': 'image/jpeg',
};
const MAX_LOGO_BYTES = 65_536;

const parser = inputParserOf(StatusPage);

/** Throws `config.invalid` with the file, and the line or the field. */
export async function readStatusPage(file: string): Promise<StatusPage> {
  const refused = (cause: unknown): never => {
    const message = cause instanceof Error ? cause.message : String(cause);
    throw new TrustMonitorError('config.invalid', message, { where: file, cause });
  };
  const bytes = await readFile(file).catch(refused);
  try {
    return parser.parse(await withLogo(parseNamingSlips(decodeText(bytes), valueOf), file), file);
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

/** A logo that is not a URL is a path relative to the page's file. */
async function withLogo(page: unknown, file: string): Promise<unknown> {
  if (typeof page !== 'object' || page === null || !('logo' in page)) return page;
  const { logo } = page;
  if (typeof logo !== 'string' || /^(?:https?|data):/.test(logo)) return page;
  const type = LOGO_TYPES[extname(logo).toLowerCase()];
  if (type === undefined) {
    throw new Error(`/logo: ${logo} must be a .png, .webp or .jpg file. Convert an SVG first`);
  }
  const bytes = await readFile(resolve(dirname(file), logo));
  if (bytes.length > MAX_LOGO_BYTES) {
    throw new Error(`/logo: ${logo} has ${bytes.length} bytes, and may have ${MAX_LOGO_BYTES}`);
  }
  return { ...page, logo: `data:${type};base64,${bytes.toString('base64')}` };
}
