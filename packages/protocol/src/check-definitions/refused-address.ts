/** How a message speaks of an address that was refused. It may be a connection string in any syntax. */

const PARTS = /^([\w+.:-]*:\/\/)?(?:(.*)@)?(.*)$/s;

/** No rule says where a password ends, so this hides all before the last `@` and all after the first `=`. */
export function maskAddress(text: string): string {
  const [, scheme = '', login, rest = ''] = PARTS.exec(text) ?? [];
  // The `@` may be part of a parameter's value.
  if (login?.includes('=') === true) return `${scheme}***`;
  return `${scheme}${login === undefined ? '' : '***@'}${rest.replace(/=.*/s, '=***')}`;
}

/** JDBC, lists of `name=value`, Go's MySQL driver, and schemes that name a driver. */
const CONNECTION_STRING = /^jdbc:|^[^/?]*=|@tcp\(|^(?:postg|mysql|maria|redis|mongo)\w*[+:]/i;

/** Null unless the text looks like the connection string of a database. */
export const connectionAdviceFor = (text: string): string | null =>
  CONNECTION_STRING.test(text)
    ? 'write it as postgres://user@host/db, mysql://user@host/db, mongodb://user@host/db or redis://host, or check the port of another database with type tcp'
    : null;
