/**
 * A mock Apprise API server with one working and one failing address. Its JSON responses follow
 * `apprise_api/api/views.py` in github.com/caronc/apprise-api.
 */
import { startService, type Answer } from './service.ts';

/** The addresses in each stored configuration. */
const STORED: Readonly<Record<string, readonly string[]>> = {
  good: ['json://good'],
  partly: ['json://good', 'json://bad'],
  bad: ['json://bad', 'json://bad'],
};

export async function startApprise(): Promise<{ url: string; inbox: string[] }> {
  const inbox: string[] = [];
  const notify = (target: string): readonly [string, string, string] => {
    if (!target.includes('good')) {
      return [
        'WARNING',
        '2026-01-31 12:00:00',
        'Failed to send JSON POST notification: error=500.',
      ];
    }
    inbox.push(target);
    return ['INFO', '2026-01-31 12:00:00', 'Sent JSON POST notification.'];
  };
  const url = await startService(({ path, headers, json }): Answer => {
    const [, key] = /^\/notify\/(.+)$/.exec(path) ?? [];
    const { urls = '' } = json as { urls?: string };
    const targets = key === undefined ? urls.split(',') : STORED[key];
    if (targets === undefined) return { status: 204 };
    const log = targets.map(notify);
    const isAll = log.every(([level]) => level === 'INFO');
    const notified = log.filter(
      ([level]) => level !== 'INFO' || headers['x-apprise-log-level'] === 'INFO',
    );
    const error = isAll ? null : 'One or more notifications could not be sent';
    return { status: isAll ? 200 : 424, body: { error, details: notified } };
  });
  return { url, inbox };
}
