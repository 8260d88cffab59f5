/** The browser that signs in. */
import type { Actor } from '../../platform/store/audit.ts';

export interface Visitor {
  /** The caller as the audit log records it, once its name is known. */
  readonly actorNamed: (name: string) => Actor;
  /** What its attempts are counted under. */
  readonly client: string;
  /** Where it has opened the console. */
  readonly origin: string;
  /** Such as `Firefox on Linux`; null if unknown. */
  readonly device: string | null;
}

// Each also names those after it, so the first match wins.
const BROWSERS = [
  ['Edge', /Edg(?:A|iOS)?\//],
  ['Opera', /OPR\//],
  ['Firefox', /Firefox\/|FxiOS\//],
  ['Chrome', /Chrome\/|CriOS\//],
  ['Safari', /Safari\//],
] as const;
const SYSTEMS = ['iPhone', 'iPad', 'Android', 'Windows', 'Mac', 'Linux'];

export function deviceOf(userAgent = ''): string | null {
  const browser = BROWSERS.find(([, pattern]) => pattern.test(userAgent))?.[0];
  const system = SYSTEMS.find((name) => userAgent.includes(name));
  if (browser === undefined) return system ?? null;
  return system === undefined ? browser : `${browser} on ${system}`;
}
