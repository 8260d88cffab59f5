/** Inlines the image files that status pages name as their `logo`. */
import { readFileSync } from 'node:fs';
import { dirname, extname, resolve } from 'node:path';
import { isMap, isScalar, isSeq, type Document } from 'yaml';
import type { FaultAtOffset } from './fault.ts';

const TYPES: Readonly<Record<string, string>> = {
  '.png': 'image/png',
  '.webp': 'image/webp',
  '.jpg': 'image/jpeg',
  '.jpeg': 'image/jpeg',
};
const MAX_BYTES = 65_536;

/** What a file may write in place of a URL. */
export const LogoPath = {
  type: 'string',
  pattern: String.raw`\.(?:png|webp|jpe?g|PNG|WEBP|JPE?G)$`,
  description: 'A PNG, WebP or JPEG file of at most 64 KiB, relative to this file.',
};

/** A logo that is not a URL is a path relative to the folder of `file`. */
export function logoUrlOf(logo: string, file: string): { url: string } | { what: string } {
  if (/^(?:https?|data):/.test(logo)) return { url: logo };
  const type = TYPES[extname(logo).toLowerCase()];
  if (type === undefined) {
    return { what: `${logo} must be a .png, .webp or .jpg file. Convert an SVG first` };
  }
  let bytes: Buffer;
  try {
    bytes = readFileSync(resolve(dirname(file), logo));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return { what: `there is no file ${logo} beside this one` };
    return { what: `${logo} cannot be read: ${code ?? String(error)}` };
  }
  if (bytes.length > MAX_BYTES) {
    return { what: `${logo} has ${bytes.length} bytes, and may have ${MAX_BYTES}` };
  }
  return { url: `data:${type};base64,${bytes.toString('base64')}` };
}

export function readLogoFiles(document: Document, file: string): FaultAtOffset[] {
  const pages = document.get('statusPages');
  return (isSeq(pages) ? pages.items : []).flatMap((page) => {
    const node = isMap(page) ? page.get('logo', true) : null;
    if (!isScalar(node) || typeof node.value !== 'string') return [];
    const read = logoUrlOf(node.value, file);
    if ('what' in read) return [{ offset: node.range?.[0] ?? 0, what: read.what }];
    node.value = read.url;
    return [];
  });
}
