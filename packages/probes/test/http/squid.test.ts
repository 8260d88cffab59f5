/** Squid reports only the last error of a name's addresses, and has the same words for a missing name and its own faults. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { describe, expect, test } from 'vitest';
import type { Attempt } from '../../src/index.ts';
import { hasNamespaces } from '../support/machine.ts';
import type { Monitored } from '../support/probing.ts';
import { programOf } from '../support/servers.ts';

const squid = programOf('squid') ?? '';
const NAMES = 'dns_nameservers 127.0.0.53';

async function probeThrough(settings: readonly string[], monitors: readonly Monitored[]) {
  const script = join(import.meta.dirname, '../support/behind-squid.mjs');
  const setUp = 'ip link set lo up && mount -t tmpfs none /dev/shm && exec "$@"';
  const { stdout } = await promisify(execFile)('unshare', [
    ...['-rmnp', '--kill-child', '--mount-proc', 'sh', '-c', setUp, 'sh', process.execPath, script],
    ...[squid, settings.join('\n'), JSON.stringify(monitors)],
  ]);
  const lines = stdout.trim().split('\n');
  return lines.map((line) => JSON.parse(line) as { attempt: Attempt; orders: number });
}

async function expectVotes(settings: readonly string[], votes: Record<string, string>) {
  const urls = Object.keys(votes);
  const seen = await probeThrough(
    settings,
    urls.map((url) => ({ url })),
  );
  const words = seen.map(({ attempt: { outcome, failure } }) =>
    outcome === 'down' ? `down ${failure?.class}` : outcome,
  );
  const details = seen.map(({ attempt }) => attempt.failure?.detail).join('\n');
  expect(Object.fromEntries(urls.map((url, i) => [url, words[i]])), details).toEqual(votes);
}

describe.skipIf(because('it needs Squid and namespaces', squid === '' || !hasNamespaces))(
  'behind a Squid without IPv6',
  () => {
    test('a dead site is down, and one that the proxy has no route to is not', () =>
      expectVotes([NAMES], {
        'https://fine.test/': 'up',
        'http://fine.test/': 'up',
        'https://refusing.test/': 'down connect_unreachable',
        'http://refusing.test/': 'down connect_unreachable',
        'http://gateway.test/': 'down connect_unreachable',
        'http://closing.test/': 'down connect_unreachable',
        'https://gone.test/': 'down dns_nxdomain',
        'http://gone.test/': 'down dns_nxdomain',
        'https://unrouted.test/': 'abstain',
        'http://unrouted.test/': 'abstain',
        'https://only6.test/': 'abstain',
        'http://only6.test/': 'abstain',
      }));

    test('a site is not down when the name server of the proxy fails', () =>
      expectVotes(['dns_nameservers 127.0.0.54'], {
        'https://fine.test/': 'up',
        'http://fine.test/': 'abstain',
        'https://refusing.test/': 'down connect_unreachable',
      }));

    test('nor when the parent of the proxy is dead', () =>
      expectVotes(
        [NAMES, 'cache_peer 127.0.1.2 parent 3128 0 no-query no-digest', 'never_direct allow all'],
        {
          'https://fine.test/': 'abstain',
          'http://fine.test/': 'abstain',
        },
      ));

    test('a dead site is down also if the proxy refuses addresses', () =>
      expectVotes([NAMES, 'acl address url_regex ^(http://)?[0-9]', 'http_access deny address'], {
        'https://refusing.test/': 'down connect_unreachable',
        'http://refusing.test/': 'down connect_unreachable',
        'https://only6.test/': 'abstain',
      }));

    test('or if only the proxy can resolve its name', () =>
      expectVotes(['dns_nameservers 127.0.0.56'], {
        'https://hidden.test/': 'down connect_unreachable',
        'http://hidden.test/': 'down connect_unreachable',
      }));

    test('an order is not sent twice', async () => {
      const order = { url: 'http://closing.test/', http: { method: 'POST', body: 'one' } } as const;
      expect(await probeThrough([NAMES], [order])).toMatchObject([
        { attempt: { outcome: 'down' }, orders: 1 },
      ]);
    });
  },
);
