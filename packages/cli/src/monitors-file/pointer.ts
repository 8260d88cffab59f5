/** Converts JSON pointers (RFC 6901) to paths and to readable text. */

export type Path = readonly string[];

export function parsePointer(pointer: string): string[] {
  return pointer
    .split('/')
    .slice(1)
    .map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'));
}

/** `['monitors', '0', 'http', 'headers', 'x-a']` reads `monitors[0].http.headers.x-a`. */
export function fieldName(path: Path): string {
  return path
    .map((token, i) => (/^\d+$/.test(token) ? `[${token}]` : i === 0 ? token : `.${token}`))
    .join('');
}
