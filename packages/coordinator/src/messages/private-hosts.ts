/** Jobs and servers name the machines behind them in their errors, which are not written for outsiders. Pure. */
import { looksPrivate } from '@trustmonitor/protocol';

/** An IPv6 address of a private network, or any name or IPv4 address. */
const HOST = /\bf[cd][\da-f]{2}:[\da-f]*:[\da-f:]*|[\w-]+(?:\.[\w-]+)*/gi;

/** The fields, at any depth, that say which monitor is meant. */
const NAMING = new Set(['name', 'target', 'group']);
/** The fields, at any depth, that can quote a job or a target. */
const QUOTING = new Set(['summary', 'summaries', 'reason', 'serverSays', 'changes', 'saw']);

/** A monitor's own name and address stay, because the message shows them anyway. */
export function withoutPrivateHosts<T extends object>(message: T): T {
  const own = new Set<string>();
  const json = JSON.stringify(message, (key, value: unknown) => {
    if (NAMING.has(key) && typeof value === 'string')
      for (const [host] of value.matchAll(HOST)) own.add(host);
    return value;
  });
  const mask = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(mask);
    if (typeof value !== 'string') return value;
    return value.replaceAll(HOST, (host) =>
      looksPrivate(host) && !own.has(host) ? '[internal]' : host,
    );
  };
  return JSON.parse(json, (key, value: unknown) => (QUOTING.has(key) ? mask(value) : value)) as T;
}
