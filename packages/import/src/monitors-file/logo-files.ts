/** Inlines the image files that status pages name as their logos. */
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

export function readLogoFiles(
  document: Document,
  file: string,
  readFile: ReadFile,
): FaultAtOffset[] {
  const pages = document.get('statusPages');
  const nodes = (isSeq(pages) ? pages.items : []).flatMap((page) =>
    isMap(page) ? LOGO_FIELDS.map((field) => page.get(field, true)) : [],
  );
  return nodes.flatMap((node) => {
    if (!isScalar(node) || typeof node.value !== 'string') return [];
    const read = logoUrlOf(node.value, file, readFile);
    if ('what' in read) return [{ offset: node.range?.[0] ?? 0, what: read.what }];
    node.value = read.url;
    return [];
  });
}
