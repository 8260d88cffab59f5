/** Turns command-line arguments into the check to run. */
import {
  CHECK_KINDS,
  checkKindOf,
  connectionAdviceFor,
  DEFAULT_CHECK_TYPE,
  maskAddress,
  matchRegions,
  monitorIdOf,
  serviceTypeOf,
  testRunOf,
  type CheckInput,
  TrustMonitorError,
  type Member,
} from '@trustmonitor/protocol';
import { type Context } from '@trustmonitor/cli-base/context';
import { loadOrReport } from '@trustmonitor/cli-base/monitors-file/send';
import { findNamed } from '../../../platform/names/match.ts';

const EXAMPLES =
  'https://shop.example/, tcp://db.example:5432, tls://shop.example, dns://shop.example';

type Target = Pick<CheckInput, 'type' | 'url' | 'host' | 'port'>;

/** A bare host name means https. `say` reports the parts that the check ignores. Throws `input.malformed`. */
export function targetFrom(text: string, say?: (line: string) => void): Target {
  // The server reads a connection string, which need not be a valid URL.
  const service = serviceTypeOf(text);
  if (service !== undefined) return { type: service, url: text };
  const full = text.includes('://') ? text : `https://${text}`;
  const url = URL.canParse(full) ? new URL(full) : null;
  // `URL` takes `cache.example,password=x` for a host name, and `Server=x;Pwd=y@z` for a login.
  const isList = /^[^/?#:]*=/.test(text);
  if (url === null || url.hostname === '' || isList) throw unreadable(text);
  const scheme = url.protocol.slice(0, -1);
  const kind = CHECK_KINDS.find(({ schemes }) => schemes.includes(scheme));
  if (kind === undefined) throw unreadable(text);
  const type = kind.type === DEFAULT_CHECK_TYPE ? {} : { type: kind.type };
  if (kind.target?.field === 'url') return { ...type, url: full };
  const unused = Object.entries({
    login: url.username + url.password,
    path: url.pathname.slice(1),
    query: url.search,
  }).flatMap(([part, written]) => (written === '' ? [] : [`the ${part}`]));
  if (unused.length > 0) {
    say?.(
      `Left out of the address: ${unused.join(', ')}. Only ${scheme}://${url.host} is checked; write its options in a monitors file.`,
    );
  }
  return { ...type, host: url.hostname, ...(url.port === '' ? {} : { port: Number(url.port) }) };
}

export interface RegionFilter {
  readonly text: string;
  readonly patterns: readonly string[];
}

/** Turns `eu,us` into region patterns: a name matches itself and `name-*`. */
export function regionFiltersFrom(texts: readonly string[]): RegionFilter[] {
  const names = texts.flatMap((text) => text.split(',')).map((name) => name.trim());
  return names
    .filter((name) => name !== '')
    .map((text) => ({ text, patterns: text.includes('*') ? [text] : [text, `${text}-*`] }));
}

function unreadable(text: string): TrustMonitorError {
  return new TrustMonitorError('input.malformed', `"${maskAddress(text)}" is not a valid target`, {
    hint: connectionAdviceFor(text) ?? `write a URL, such as ${EXAMPLES}`,
  });
}

/** Ignoring an unknown region would silently weaken the check. */
export function requireRegions(filters: readonly RegionFilter[], members: readonly Member[]): void {
  const unmet = filters.find(({ patterns }) => matchRegions(patterns, members).length === 0);
  if (unmet === undefined) return;
  throw new TrustMonitorError('monitor.unknown_region', `no region matches ${unmet.text}`, {
    where: '--from',
    hint: '`trustmonitor regions` lists the available regions',
  });
}

export interface ListedCheck {
  readonly body: CheckInput;
  /** The monitor's id, when a whole file is checked. */
  readonly heading?: string;
}

/** Turns monitors of a file into one-off checks: the one with the `id`, or else all that an agent would run. */
export async function checksFrom(
  path: string,
  { id, takesAll }: { readonly id: string | undefined; readonly takesAll: boolean },
  context: Context,
): Promise<ListedCheck[]> {
  const { monitors, defaults } = (await loadOrReport(path, context, { select: () => true })).body;
  const named = monitors.map((monitor) => ({
    id: monitorIdOf(monitor),
    name: monitor.name,
    monitor,
  }));
  const probed = named.filter(
    ({ monitor }) => monitor.enabled !== false && !checkKindOf(monitor).isPushed,
  );
  if (takesAll && id === undefined && probed.length > 0) {
    const others = named.filter((one) => !probed.includes(one)).map((one) => one.id);
    if (others.length > 0)
      context.terminal.say(`Left out, as paused or not probed: ${others.join(', ')}`);
    return probed.map((one) => ({ body: testRunOf(one.monitor, defaults), heading: one.id }));
  }
  const found = id === undefined ? named : [findNamed(named, id, 'monitor') ?? []].flat();
  const [first, second] = found;
  if (first === undefined || second !== undefined) {
    const what =
      id === undefined ? `${path} has ${named.length} monitors` : `no monitor ${id} in ${path}`;
    throw new TrustMonitorError('input.malformed', what, {
      where: path,
      hint: `name one of them: ${named.map((one) => one.id).join(', ')}`,
    });
  }
  return [{ body: testRunOf(first.monitor, defaults) }];
}
