/**
 * Our own faults are never their downtime. In each row, healthy sites go through a fault on our side, which opens no
 * incident and costs no uptime. Its twin is a real outage that looks alike, and pages within the usual time.
 *
 * With three regions, all have the fault at once, so that no quorum can hide it. The gate runs a sample on one machine.
 */
// @module-tag scenario
// @module-tag timed
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, describe, expect, test, type TestContext } from 'vitest';
import { promisedMs, say } from '../faults/support/scale.ts';
import { sampleFirst } from '../support/long-run.ts';
import { Installation } from './support/installation.ts';
import { SmallInternet, whyNoSmallInternet } from './support/internet.ts';
import {
  PROVIDER,
  failFor,
  hostOf,
  ipv4Of,
  ipv6Of,
  limitedHostOf,
  type Limit,
} from './support/servers.ts';

let internet: SmallInternet;
let installation: Installation;

interface Pace {
  readonly settings: object;
  /** Longer than an incident would take to open. */
  readonly faultMs: number;
  /** An interval, two checks that time out, the confirmation, and ten seconds for delivery. */
  readonly usualMs: number;
}

const QUICK: Pace = {
  settings: { interval: '5s', timeout: '4s' },
  faultMs: 40_000,
  usualMs: 28_000,
};
const DEFAULT: Pace = { settings: {}, faultMs: 150_000, usualMs: 65_000 };

interface Row {
  readonly name: string;
  readonly urls: readonly string[];
  readonly pace?: Pace;
  /** A limit needs none: it is always there. */
  readonly fault?: () => unknown;
  /** It is one notice, however many monitors it blinds. */
  readonly isLostLine?: true;
  /** Ends the fault, if `internet.heal` does not. */
  readonly end?: () => Promise<void>;
  readonly twin: {
    readonly name: string;
    readonly outage: () => void;
    /** How many of the sites are down, from the first on. One by default. */
    readonly down?: number;
    /** Whether the other monitors are deleted first. */
    readonly isAlone?: true;
    /** Goes on after the page, with the first monitor and the start of the outage. */
    readonly after?: (monitor: string, beganMs: number) => Promise<void>;
  };
}

const listUrls = (count: number, hostAt: (i: number) => string, path = '') =>
  Array.from({ length: count }, (_, i) => `http://${hostAt(i + 1)}/${path}`);
const SITES = listUrls(5, (i) => hostOf('ipv4', i));
const FIRST = hostOf('ipv4', 1);

const FAULTS: readonly Row[] = [
  {
    name: 'a line that drops',
    urls: SITES,
    fault: () => internet.filterLines('drop'),
    isLostLine: true,
    twin: {
      name: 'all sites are at one provider that drops',
      outage: () => internet.filterBackbone(`ip daddr ${PROVIDER.ipv4} drop`),
      down: SITES.length,
      after: verifyEvidence,
    },
  },
  {
    name: 'a refusing resolver',
    urls: SITES,
    fault: () => internet.configureResolvers('access-control: 10.0.0.0/16 refuse'),
    twin: {
      name: 'one name is refused',
      outage: () => internet.configureResolvers(`local-zone: "${FIRST}" refuse`),
    },
  },
  {
    name: 'a failing resolver',
    urls: SITES,
    fault: () => internet.configureResolvers(failFor('com.')),
    twin: { name: 'one name fails', outage: () => internet.configureResolvers(failFor(FIRST)) },
  },
  {
    name: 'a line that rejects',
    urls: SITES,
    fault: () => internet.filterLines('reject with icmpx host-unreachable'),
    isLostLine: true,
    twin: {
      name: 'the only monitor is unreachable',
      outage: () => internet.filterBackbone(`ip daddr ${ipv4Of(1)} reject with icmpx no-route`),
      isAlone: true,
    },
  },
  {
    name: 'a lost IPv6',
    urls: (['ipv6', 'both', 'ipv4'] as const).flatMap((one) => listUrls(2, (i) => hostOf(one, i))),
    fault: () => internet.filterLines('meta nfproto ipv6 meta l4proto tcp drop'),
    twin: {
      name: 'a site that has only IPv6 drops',
      outage: () => internet.filterBackbone(`ip6 daddr ${ipv6Of(1)} drop`),
    },
  },
  {
    name: 'a full connection table',
    urls: SITES,
    fault: () => internet.fillConnectionTables(),
    twin: {
      name: 'one site takes no new connection',
      outage: () => internet.filterBackbone(`ip daddr ${ipv4Of(1)} ct state new drop`),
    },
  },
  {
    name: 'a stopped server',
    urls: SITES,
    fault: () => installation.stop(),
    end: () => installation.start(),
    twin: {
      name: 'a site fails, and recovers while the server is off',
      outage: () => internet.breakSite(FIRST),
      after: recoverUnobserved,
    },
  },
];

const limited = (limit: Limit, sites: number, redirects: number): Row => ({
  name: `a limit of ${limit} a second`,
  urls: listUrls(sites, (i) => limitedHostOf(limit, i), `${redirects}`),
  pace: DEFAULT,
  twin: {
    name: 'one site there answers 503 too',
    outage: () => internet.breakSite(limitedHostOf(limit, 1)),
  },
});

/** Their schedules need 0.67, 1.3 and 10 requests a second. Each has a server of its own, so they run together. */
const LIMITED: readonly Row[] = [limited(1, 10, 1), limited(2, 20, 1), limited(10, 100, 2)];

const why = whyNoSmallInternet();

describe.skipIf(because(why ?? '', why !== null))('own faults', () => {
  beforeAll(async () => {
    internet = new SmallInternet();
    installation = new Installation(internet);
    internet.build();
    await installation.install();
  });
  afterAll(async () => {
    await installation.close();
    await internet.close();
  });

  describe.for(sampleFirst(['one machine', 'three regions']))('%s', (setup) => {
    if (setup === 'three regions') beforeAll(() => installation.addRegions());

    for (const row of sampleFirst(FAULTS, 2))
      test(row.name, (context) => play(row, setup, context).finally(() => internet.heal()));

    describe.concurrent('behind', { tags: 'long' }, () => {
      afterAll(() => internet.heal());
      for (const row of LIMITED) test(row.name, (context) => play(row, setup, context));
    });
  });
});

async function play(row: Row, setup: string, context: TestContext): Promise<void> {
  const { urls, twin, pace = QUICK } = row;
  const title = `${setup}, ${row.name}`;
  const ids = urls.map((_, i) => `${title} ${i + 1}`.toLowerCase().replaceAll(/\W+/g, '-'));
  context.onTestFinished(() => deleteMonitors(ids));
  context.onTestFailed(() => say(title, installation.logs.slice(-6_000)));
  for (const [i, id] of ids.entries())
    await installation.call('POST', '/v1/monitors', {
      id,
      name: id,
      url: urls[i],
      ...pace.settings,
    });

  await sufferFault(row, ids, title, context.expect);

  if (twin.isAlone) await deleteMonitors(ids.slice(1));
  const down = ids.slice(0, twin.down ?? 1);
  const [heard, beganMs] = [installation.notifications.length, Date.now()];
  const listPagedSince = () => listPaged(ids, heard);
  twin.outage();
  const isPaged = () => down.every((id) => listPagedSince().includes(id));
  await until(`the page: ${twin.name}`, isPaged, promisedMs(2 * pace.usualMs)).catch(
    async (error: unknown) => {
      say(title, `${twin.name}: no page: ${JSON.stringify(await installation.readUptimes(down))}`);
      throw error;
    },
  );
  const pagedMs = Date.now() - beganMs;
  say(title, `${twin.name}: paged after ${Math.round(pagedMs / 1_000)} s`);
  context.expect.soft(pagedMs, 'the time to page').toBeLessThan(promisedMs(pace.usualMs));
  context.expect.soft(listPagedSince().toSorted(), twin.name).toEqual(down);
  await twin.after?.(ids[0]!, beganMs);
}

async function sufferFault(
  { fault, end, isLostLine, pace = QUICK }: Row,
  ids: readonly string[],
  title: string,
  check: TestContext['expect'],
): Promise<void> {
  if (fault !== undefined) await untilUp(ids, Date.now());
  const heard = installation.notifications.length;
  await fault?.();
  await sleep(pace.faultMs);
  const listNotices = () =>
    installation.notifications
      .slice(heard)
      .flatMap(({ type, summary }) =>
        /^monitoring\.(failing|unknown)$/.test(type) ? summary : [],
      );
  if (isLostLine) await until('the notice', () => listNotices().length);
  if (fault !== undefined) await (end?.() ?? internet.heal());
  await untilUp(ids, fault === undefined ? 0 : Date.now()).catch((error: unknown) =>
    check.soft(error).toBeUndefined(),
  );

  const incidents = await Promise.all(ids.map((id) => installation.api.incidents(id)));
  const reasons = incidents.flatMap(({ data }) =>
    data.map((one) => `${one.monitor}: ${one.reason}`),
  );
  const uptimes = await installation.readUptimes(ids);
  const downMs = uptimes.reduce((sum, one) => sum + one.downMs, 0);
  const unmeasuredMs = Math.max(...uptimes.map((one) => one.expectedMs - one.measuredMs));
  const told = installation.notifications
    .slice(heard)
    .flatMap(({ type, summary }) =>
      type.startsWith('incident.') ? [] : `\n  ${type}: ${summary}`,
    );
  say(title, `up to ${Math.round(unmeasuredMs / 1_000)} s not measured${told.join('')}`);
  check.soft(reasons, 'incidents').toEqual([]);
  if (isLostLine) check.soft(listNotices(), 'notices').toHaveLength(1);
  check.soft(downMs, 'downtime in ms').toBe(0);
  // Or else the fault has not reached the agents. Those of other machines go on checking while the server is off.
  if (fault !== undefined && end === undefined)
    check.soft(unmeasuredMs, 'not measured').toBeGreaterThan(pace.faultMs / 2);
}

/** The monitors whose incidents were notified, without the first `skipped` notifications. */
const listPaged = (ids: readonly string[], skipped: number): string[] =>
  installation.notifications
    .slice(skipped)
    .flatMap(({ type, monitor }) => (type === 'incident.opened' && monitor ? monitor.id : []))
    .filter((id) => ids.includes(id));

const untilUp = (ids: readonly string[], sinceMs: number) =>
  until('all sites to be up', async () => {
    const up = (await installation.readUptimes(ids)).filter(
      ({ state, lastRoundAt }) => state === 'up' && Date.parse(lastRoundAt ?? '') > sinceMs,
    );
    return up.length === ids.length;
  });

async function deleteMonitors(ids: readonly string[]): Promise<void> {
  for (const id of ids) await installation.api.call('DELETE', `/v1/monitors/${id}`);
}

const untilResolved = (monitor: string) =>
  until(
    'the recovery',
    async () => (await installation.api.incidents(monitor)).data[0]?.resolvedAt,
  );

async function verifyEvidence(monitor: string): Promise<void> {
  await internet.heal();
  await untilResolved(monitor);
  const file = join(internet.folder, `${monitor}.json`);
  await installation.command('evidence', monitor, '-o', file);
  const root = (await installation.command('keys', 'root', '--fingerprint')).trim();
  expect(await installation.command('verify', file, '--root', root)).toContain('down');
}

async function recoverUnobserved(monitor: string, beganMs: number): Promise<void> {
  await installation.stop();
  await internet.heal();
  const outageMs = Date.now() - beganMs;
  await sleep(QUICK.faultMs);
  await installation.start();
  await untilResolved(monitor);
  const [uptime] = await installation.readUptimes([monitor]);
  // The last failed check stands for two intervals.
  expect(uptime?.downMs).toBeLessThanOrEqual(outageMs + 10_000);
  expect(uptime?.downMs).toBeGreaterThan(0);
}
