/** Each part of a written target reaches what the probe is given, or a refusal or a warning names it. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  CHECK_KINDS,
  checkKindOf,
  completeMonitor,
  completeMonitorWithSecrets,
  findTargetFlaw,
  isTrustMonitorError,
  monitorParser,
  targetOf,
  writtenMonitor,
  type MonitorInput,
} from '../../src/index.ts';

const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 2 });
const port = fc.integer({ min: 11_000, max: 19_999 });
const host = fc.constantFrom('mail.example', 'nas', '192.0.2.7', '[2001:db8::7]');

/** Null if a field of the target is refused. */
function tryCompleting(input: {
  type: string;
  url?: string;
  host?: string;
  port: number | undefined;
}) {
  try {
    const completed = completeMonitorWithSecrets({ name: 'a', ...input } as MonitorInput);
    monitorParser.parse(completed.monitor);
    return { ...completed, named: findTargetFlaw(completed.monitor, input.url)?.reason ?? '' };
  } catch (error) {
    expect(isTrustMonitorError(error) && error.message).toMatch(/\/(?:url|host|port|snmp)\b/);
    return null;
  }
}

const withField = (field: string) => CHECK_KINDS.filter(({ target }) => target?.field === field);

test.each(withField('host'))('the host and the ports of $type', async ({ type }) => {
  expect.hasAssertions();
  await fc.assert(
    fc.property(host, maybe(port), maybe(port), (name, inHost, beside) => {
      const done = tryCompleting({
        type,
        host: [name, inHost ?? []].flat().join(':'),
        port: beside,
      });
      if (done === null) return;
      const { check } = done.monitor;
      const used = 'port' in check ? check.port : undefined;
      const written = [inHost ?? [], beside ?? []].flat();
      if (written.every((one) => one === used)) {
        expect([check, done.named]).toMatchObject([{ host: name.replace(/[[\]]/g, '') }, '']);
      } else for (const one of written) expect(done.named).toContain(`port ${one}`);
    }),
  );
});

test.each(withField('url'))(
  'the parts of an address of $type',
  async ({ type, schemes, target }) => {
    const parts = fc.record({
      user: maybe(fc.constant('alice')),
      first: host,
      port: maybe(port),
      second:
        target?.example === undefined
          ? fc.constant(undefined)
          : maybe(fc.constant('other.example')),
      path: maybe(fc.constantFrom('4711', '1.3.6.1')),
      value: maybe(fc.constant('orange')),
      beside: fc.oneof(fc.constant(undefined), maybe(port)),
    });
    const around = (before: string, part: string | number | undefined, after = '') =>
      part === undefined ? '' : `${before}${part}${after}`;
    await fc.assert(
      fc.property(
        fc.constantFrom(...(schemes.length > 0 ? schemes : ['https'])),
        parts,
        (scheme, p) => {
          const url = `${scheme}://${around('', p.user, '@')}${p.first}${around(':', p.port)}${around(',', p.second)}${around('/', p.path)}${around('?options=', p.value)}`;
          const done = tryCompleting({ type, url, port: p.beside });
          if (done === null) return;
          const { check } = done.monitor;
          const given = JSON.stringify([
            checkKindOf(check).serviceOf?.(check) ?? check,
            done.secrets,
            done.named,
          ]);
          // A WebSocket keeps its login as a header, and a warning does not quote a query, which may be secret.
          const text = given.replace(btoa('alice:'), 'alice').replace('the query', 'orange');
          for (const part of Object.values(p))
            expect(text).toContain(String(part ?? '').replace(/[[\]]/g, ''));
        },
      ),
    );
  },
);

test.each<[MonitorInput, target: string, warning: string | undefined]>([
  [{ type: 'tls', host: 'a:993' }, 'tls://a:993', undefined],
  [{ type: 'tls', host: '[::1]:993' }, 'tls://[::1]:993', undefined],
  [{ type: 'tls', host: '::1:993' }, 'tls://[::1:993]:443', undefined],
  [
    { type: 'tls', host: 'a:993', port: 443 },
    'tls://[a:993]:443',
    '`host` names port 993, but port 443 is checked',
  ],
  [{ type: 'tls', host: 'a:993', strict: { hostPort: false } }, 'tls://a:993', undefined],
  [
    { url: 'mongodb+srv://a.b.test:1' },
    'mongodb+srv://a.b.test:1',
    '`url` names port 1, but the ports of its SRV records are checked',
  ],
])('%j checks %s', (input, target, warning) => {
  const monitor = completeMonitor(input);
  expect([targetOf(monitor.check), findTargetFlaw(monitor)?.reason]).toEqual([target, warning]);
  expect(completeMonitor(writtenMonitor(monitor))).toEqual(monitor);
});
