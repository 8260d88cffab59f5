/** Whether a monitor's address is private, and how to find out who reaches it. */
import {
  completeMonitor,
  looksPrivate,
  monitorInputParser,
  serviceEndpointsOf,
} from '@trustmonitor/protocol';
import type { CheckRun } from './check-run.ts';
import { attempt } from './errors.ts';
import type { Fields } from './fields.ts';

const LOOPBACK = /^127\.\d+\.\d+\.\d+$/;
/** Their ports take no TCP connection. */
const OVER_UDP: readonly unknown[] = ['udp', 'snmp', 'ntp'];

interface Knock extends Fields {
  readonly host: string;
}

/** A check that only connects to the target or pings it: no path, header or password leaves for another site. */
export function buildKnock(written: Fields): Knock | null {
  const knock = attempt((): Knock | null => {
    const { check } = completeMonitor(monitorInputParser.parse({ ...written, name: 'Test run' }));
    if ('url' in check) {
      const { hostname, port, protocol } = new URL(check.url);
      const usual = ['https:', 'wss:'].includes(protocol) ? 443 : 80;
      return { type: 'tcp', host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) || usual };
    }
    const target = 'host' in check ? check : serviceEndpointsOf(check)[0];
    if (target === undefined) return null;
    const { host } = target;
    if (OVER_UDP.includes(written['type'])) return { type: 'icmp', host };
    return 'port' in target
      ? { type: 'tcp', host, port: target.port }
      : { type: written['type'], host };
  });
  return knock instanceof Error ? null : knock;
}

/** By its looks, or because a region may not check it or cannot resolve it. */
export function seemsPrivate(host: string, run: CheckRun | undefined): boolean {
  const failures = run?.regions.map(({ attempts }) => attempts.at(-1)?.result.failure?.class) ?? [];
  return (
    LOOPBACK.test(host) ||
    looksPrivate(host) ||
    failures.some((one) => one === 'blocked_target' || one === 'dns_nxdomain')
  );
}
