/**
 * Sixty outages of real servers, seen by real agents in three regions. No incident states a wrong
 * cause, and every cause that is visible from outside is named.
 *
 * The outages were written together with the rules, so this guards against regressions and does not predict accuracy
 * in production. Overload is staged by its symptoms, not by load.
 *
 * Takes minutes and needs root: `npm run soak -- test/outage-causes`.
 */
// @module-tag scenario
// @module-tag alone
// @module-tag soak
import { because, createTestDatabase, testNats } from '@trustmonitor/testkit';
import { afterAll, expect, test } from 'vitest';
import { say } from '../faults/support/scale.ts';
import { isLongRun } from '../support/long-run.ts';
import { startNetwork } from '../support/network.ts';
import { DATABASE } from './outages/database.ts';
import { DEPLOYMENT } from './outages/deployment.ts';
import { DNS } from './outages/dns.ts';
import { ONE_REGION } from './outages/one-region.ts';
import { OVERLOAD } from './outages/overload.ts';
import { ROUTE } from './outages/route.ts';
import { TLS } from './outages/tls.ts';
import { Dns } from './support/dns.ts';
import { Lab, REGIONS, SERVERS, whyNoLab } from './support/lab.ts';
import { domainOf } from './support/site.ts';
import { Stage, eventually, type Environment, type Outage } from './support/stage.ts';

const OUTAGES = [DNS, ROUTE, TLS, DEPLOYMENT, DATABASE, OVERLOAD, ONE_REGION].flat();

const why = isLongRun ? whyNoLab() : null;
if (why !== null) say('staged outages', `skipped: ${why}`);
const environment = isLongRun && why === null ? await startEnvironment() : null;

async function startEnvironment(): Promise<Environment> {
  const lab = new Lab();
  afterAll(() => lab.close());
  try {
    lab.build();
    const dns = new Dns(
      lab,
      OUTAGES.map(({ id }, place) => domainOf(id, place)),
    );
    const { url: databaseUrl } = await createTestDatabase();
    let brokerUrl = '';
    const { api } = await startNetwork({
      members: REGIONS.map((region) => ({ region, group: region })),
      async broker(config) {
        const broker = await testNats(config);
        brokerUrl = lab.admit(broker.url);
        return broker;
      },
      env: (name) =>
        name === 'coordinator' ? {} : { TM_NATS_URL: brokerUrl, TM_ALLOW_TARGETS: SERVERS },
      wrapper: (name) => REGIONS.flatMap((region) => (region === name ? lab.wrapper(region) : [])),
    });
    return { lab, dns, api, databaseUrl };
  } catch (error) {
    // A file that fails to load runs no hooks.
    await lab.close();
    throw error;
  }
}

/** Every cause that the incident states until its findings are complete. */
async function causesOf({ api }: Environment, { id, isHidden }: Outage): Promise<string[]> {
  const causes = new Set<string>();
  await eventually(`the cause of ${id}`, async () => {
    const incident = (await api.incidents(id)).data.find(({ state }) => state === 'open');
    if (incident === undefined) return null;
    if (typeof incident.cause === 'string') causes.add(incident.cause);
    const isSettled = (await api.rounds(id)).data.some((round) => round.id > incident.id);
    if (isSettled && (causes.size > 0 || isHidden === true)) return true;
    const { reason, findings = [] } = await api.incident(incident.id);
    throw new Error([reason, ...findings.map(({ detail }) => detail)].join('\n'));
  });
  return [...causes];
}

test.skipIf(because(why ?? '', why !== null)).concurrent.each(OUTAGES)(
  '$id',
  { tags: 'long' },
  async (outage) => {
    const { id, truth, isPartial } = outage;
    await using stage = new Stage(environment!, id, OUTAGES.indexOf(outage));
    await outage.prepare?.(stage);
    const everywhere = isPartial === true ? { mode: 'all', partial: 'incident' } : {};
    await stage.watch(id, { ...stage.monitor, ...everywhere });
    await outage.begin(stage);
    const causes = await causesOf(environment!, outage);
    say(id, causes.join(' -> ') || 'cause not known');
    for (const cause of causes)
      expect(/^(?:Likely|Possibly) (.+?): /.exec(cause)?.[1] ?? cause).toMatch(truth);
  },
);
