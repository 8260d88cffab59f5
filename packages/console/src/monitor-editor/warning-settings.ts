/** A monitor's `warnings` in the form. */
import { warningKindsFor, type WarningName } from '@trustmonitor/protocol';
import { asFields, type Fields } from '../model/fields.ts';

/** What each kind is about, and what its duration means. */
export const WARNING_LABELS: Readonly<Record<WarningName, readonly [string, string]>> = {
  certificate: ['Certificate expiry', 'within'],
  domain: ['Domain expiry', 'within'],
  dnssec: ['Signature expiry', 'within'],
  slow: ['Slow responses', 'lasting'],
  intermittent: ['Intermittent failures', ''],
  region: ['One region failing', 'lasting'],
  address: ['One address failing', 'lasting'],
  unconfirmed: ['Unconfirmed failures', 'lasting'],
  moved: ['Redirects elsewhere', 'lasting'],
  warn: ['“Warn unless” lines', 'lasting'],
  blocked: ['Blocked checks', 'lasting'],
  rateLimited: ['Rate limits', 'lasting'],
  secret: ['Exposed secrets', ''],
  ping: ['Unclear pings', ''],
  loss: ['Packet loss', 'lasting'],
  server: ['Impaired servers', 'lasting'],
  setup: ['Setup mistakes', ''],
  values: ['Changed or differing values', 'lasting'],
};

/** Writes `off` out for each kind, so that turning one on leaves the others off. */
export function warningsByKind(warnings: unknown, type: string): Fields {
  if (warnings !== 'off') return asFields(warnings);
  return Object.fromEntries(warningKindsFor(type).map((name) => [name, 'off']));
}
