/** Inlines the files that status pages name as their logos and their style sheet. */
import { decodeText, isTrustMonitorError } from '@trustmonitor/protocol';
import { isMap, isScalar, isSeq, type Document } from 'yaml';
import type { FaultAtOffset } from './fault.ts';
import type { ReadFile } from './host.ts';

// Every browser and Node has it; this package is compiled without the types of either.
declare const btoa: (bytes: string) => string;

const TYPES: Readonly<Record<string, string>> = {
  '.png': 'image/png',
  '.webp': 'image/webp',
  '.jpg': 'image/jpeg',
  '.jpeg': 'image/jpeg',
};

export const LOGO_FIELDS = ['logo', 'darkLogo'] as const;

/** What a file may write in place of a URL. */
export const LogoPath = {
  type: 'string',
  pattern: String.raw`\.(?:png|webp|jpe?g|PNG|WEBP|JPE?G)$`,
  description: 'A PNG, WebP or JPEG file of at most 64 KiB, relative to this file.',
};

/** A path in place of CSS, which always has a brace. */
const STYLE_PATH = /^[^{\n]+\.css$/i;

/** A logo that is not a URL is a path relative to the folder of `file`. */
export function logoUrlOf(
  logo: string,
  file: string,
  readFile: ReadFile,
): { url: string } | { what: string } {
  if (/^(?:https?|data):/.test(logo)) return { url: logo };
  const type = TYPES[logo.slice(logo.lastIndexOf('.')).toLowerCase()];
  if (type === undefined) {
    return { what: `${logo} must be a .png, .webp or .jpg file. Convert an SVG first` };
  }
  const read = readFile(logo, file);
  if (read === null) return { what: `there is no file ${logo} beside this one` };
  if ('problem' in read) return { what: `${logo} ${read.problem}` };
  const bytes = Array.from(read.bytes, (byte) => String.fromCharCode(byte)).join('');
  return { url: `data:${type};base64,${btoa(bytes)}` };
}

function readStyle(
  css: string,
  file: string,
  readFile: ReadFile,
): { text: string } | { what: string } {
  if (!STYLE_PATH.test(css)) return { text: css };
  if (/^https?:/.test(css)) return { what: `${css} is on another site. Save it beside this file` };
  const read = readFile(css, file);
  if (read === null) return { what: `there is no file ${css} beside this one` };
  if ('problem' in read) return { what: `${css} ${read.problem}` };
  try {
    return { text: decodeText(read.bytes, css) };
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    return { what: error.message };
  }
}

/** The fields of a page that may name a file. */
export const PAGE_FILE_FIELDS = [...LOGO_FIELDS, 'css'] as const;

/** The field's value as the API takes it. */
export function readPageFile(
  field: (typeof PAGE_FILE_FIELDS)[number],
  value: string,
  file: string,
  readFile: ReadFile,
): { text: string } | { what: string } {
  if (field === 'css') return readStyle(value, file, readFile);
  const read = logoUrlOf(value, file, readFile);
  return 'url' in read ? { text: read.url } : read;
}

export function readPageFiles(
  document: Document,
  file: string,
  readFile: ReadFile,
): FaultAtOffset[] {
  const pages = document.get('statusPages');
  return (isSeq(pages) ? pages.items : []).flatMap((page, i) =>
    PAGE_FILE_FIELDS.flatMap((field) => {
      const node = isMap(page) ? page.get(field, true) : undefined;
      if (!isScalar(node) || typeof node.value !== 'string') return [];
      const read = readPageFile(field, node.value, file, readFile);
      const path = ['statusPages', String(i), field];
      if ('what' in read) return [{ offset: node.range?.[0] ?? 0, path, what: read.what }];
      node.value = read.text;
      return [];
    }),
  );
}
