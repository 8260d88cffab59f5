/** Converts request headers. */
import { textOf, type Fields } from './values.ts';

const PUBLIC = /^(?:accept|content-type|user-agent|host$|cache-control|origin$)/;

/** Any header may hold a credential, so all but well-known ones become secret references. */
export function sentHeaders(
  headers: readonly (readonly [name: string, value: unknown])[],
  block = 'http',
): Fields {
  return Object.fromEntries(
    headers.map(([name, value]) => {
      const key = name.toLowerCase();
      const text = PUBLIC.test(key) ? textOf(value) : null;
      return [key, text ?? { secretRef: `${block}.headers.${key}` }];
    }),
  );
}
