import { TrustMonitorError } from '@trustmonitor/protocol';

export function invalid(name: string, what: string, cause?: unknown): TrustMonitorError {
  return new TrustMonitorError('config.invalid', `${name} ${what}`, {
    where: name,
    fields: [{ pointer: name, detail: what }],
    hint: 'See docs/configuration.md for every setting.',
    cause,
  });
}
