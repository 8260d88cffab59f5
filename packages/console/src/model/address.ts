/** Reads an address as people type it: a URL, a host, or a host with a port. */
import { CHECK_KINDS, MONITOR_FIELDS, type CheckKind } from '@trustmonitor/protocol';

const KINDS: readonly CheckKind[] = CHECK_KINDS;
const SCHEME = /^([a-z][a-z0-9+.-]*):\/\//i;
const HOST_AND_PORT = /^(\[[^\]]*\]|[^:/?#@]*)(?::(\d+))?([/?#].*)?$/;
const IP = /^(?:\d{1,3}(?:\.\d{1,3}){3}|\[?(?:[0-9a-f]*:){2,}[0-9a-f.]*\]?)$/i;
const PLAIN_WEB_PORTS = ['80', '3000', '8000', '8080'];
const WEB_PORTS = [...PLAIN_WEB_PORTS, '443', '8443'];

export interface Address {
  readonly scheme: string | undefined;
  readonly host: string;
  readonly port: string | undefined;
  readonly hasPath: boolean;
}

/** What has none of these forms, such as a bare IPv6 address, is all host. */
export function addressOf(text: string): Address {
  const scheme = SCHEME.exec(text.trim())?.[1]?.toLowerCase();
  const rest = text.trim().replace(SCHEME, '');
  const [, host = rest, port, path] = HOST_AND_PORT.exec(rest) ?? [];
  return { scheme, host, port, hasPath: path !== undefined };
}

/** Adds a missing scheme: the last of `schemes`, which is the secure one, unless the port is usually plain. */
export function urlOf(text: string, schemes: readonly string[]): string {
  const { scheme, port = '' } = addressOf(text);
  if (scheme !== undefined || text.trim() === '') return text.trim();
  const [plain = 'http', secure = schemes[0] ?? 'https'] = schemes;
  return `${PLAIN_WEB_PORTS.includes(port) ? plain : secure}://${text.trim()}`;
}

/** The type of check that an address suggests. */
export function suggestedType(text: string): string {
  return suggestedKind(addressOf(text))?.type ?? MONITOR_FIELDS.type.default;
}

function suggestedKind({ scheme, host, port, hasPath }: Address): CheckKind | undefined {
  if (scheme !== undefined) return KINDS.find(({ schemes }) => schemes.includes(scheme));
  if (hasPath || WEB_PORTS.includes(port ?? '')) return undefined;
  const by = (form: string) => KINDS.find(({ editor }) => editor?.suggestedBy === form);
  if (port === undefined) return IP.test(host) ? by('ip') : undefined;
  return KINDS.find(({ target }) => target?.port === Number(port)) ?? by('port');
}
