/** Raises and resolves one alert of each kind. Detectors that need hours of history are skipped: their reports are made here. */
import { formatTimestamp, HOUR_MS, type Monitor, type NoticeTopic } from '@trustmonitor/protocol';
import { onTestFinished } from 'vitest';
import type { KindOfAlert } from '../../src/notifying/alerts/kinds.ts';
import { insertAlertEvents } from '../../src/messages/alerts-table.ts';
import { burnFacts } from '../../src/messages/facts.ts';
import { anomalyMessageOf } from '../../src/messages/kinds/anomaly.ts';
import { failingMessages } from '../../src/messages/kinds/notice.ts';
import type { SloMessage } from '../../src/messages/kinds/slo.ts';
import { writeOpening } from '../../src/alerting/notices/notice-event.ts';
import { reportAnomaly } from '../../src/alerting/warnings/anomaly.ts';
import { reportBurns } from '../../src/alerting/warnings/burn.ts';
import { reportProblems } from '../../src/alerting/warnings/report.ts';
import { openDatabase, type Queryable } from '../../src/platform/store/database.ts';
import { PAYLOADS } from './messages.ts';
import type { TestNetwork } from './network.ts';
import { addSource, firing, resolved } from './sources.ts';
import { PUBLIC_URL } from './test-browser.ts';

type Cause = (isFiring: boolean) => Promise<unknown>;
type Report = (tx: Queryable, isFiring: boolean) => Promise<void>;

/** All belong to the team that selects the label `team`. */
export async function prepareAlerts(
  network: TestNetwork,
  team: string,
): Promise<Record<KindOfAlert, Cause>> {
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  const by =
    (report: Report): Cause =>
    (isFiring) =>
      database.transaction((tx) => report(tx, isFiring));
  await network.watch('shop', { labels: { team } });
  const monitor = await network.watch('search', { labels: { team } });
  const source = await addSource(network.api, 'hosts');
  const disk = firing('DiskFull', { team });
  return {
    outage: (isFiring) => network.trigger('shop', isFiring ? 'down' : 'up'),
    source: (isFiring) => source.send(isFiring ? disk : resolved(disk)),
    warning: by((tx, isFiring) => {
      const problems = isFiring ? [{ summary: 'search is odd', reason: 'a test says so' }] : [];
      return reportProblems(
        tx,
        { kind: { name: 'odd' }, monitor, problems, atMs: Date.now() },
        PUBLIC_URL,
      );
    }),
    anomaly: by((tx, isFiring) => {
      const news = {
        definition: monitor,
        regions: ['eu'],
        atMs: Date.now(),
        sinceMs: Date.now(),
        reason: '820 ms',
      };
      const message = anomalyMessageOf(
        { ...news, kind: 'latency', end: isFiring ? null : 'usual' },
        PUBLIC_URL,
      );
      return reportAnomaly(tx, monitor, message, PUBLIC_URL);
    }),
    burn: by(reportBurn(monitor, team)),
    notice: by(await reportNotice(database, 'clock.wrong', { team })),
    blind: by(await reportNotice(database, 'region.lost', { covers: [monitor.id] })),
  };
}

function reportBurn({ id, group, labels }: Monitor, team: string): Report {
  const monitor = { id, group, labels, teams: [team] };
  const sample = PAYLOADS.find(({ type }) => type === 'slo.burning') as SloMessage;
  const at = formatTimestamp(Date.now());
  const burning = { ...sample, slo: `monitor:${id}`, name: id, monitor: id, at, since: at };
  const { slo, sli, severity } = burning;
  const facts = burnFacts({ slo, sli, severity, monitor, about: [id], settleMs: 0, alerts: null });
  return async (tx, isFiring) => {
    const warning = (await reportBurns(tx, [{ message: burning, members: [monitor] }])).get(
      facts.key,
    )!;
    const message: SloMessage = {
      ...burning,
      warning,
      type: isFiring ? 'slo.burning' : 'slo.recovered',
    };
    await insertAlertEvents(tx, [{ step: isFiring ? 'opened' : 'resolved', facts, message }]);
  };
}

async function reportNotice(
  db: Queryable,
  topic: NoticeTopic,
  { team = '', covers = [] as string[] },
): Promise<Report> {
  const news = { topic, subject: 'office', detail: 'The office has a fault', sinceMs: Date.now() };
  // The watch resolves a notice that it does not know, if that is older than its own duty.
  const [failing] = failingMessages([news], Date.now() + HOUR_MS, PUBLIC_URL);
  const opening = await writeOpening(db, failing!, team);
  const facts = { ...opening.facts, covers, notice: { channels: [] } };
  const end = {
    step: 'resolved',
    message: { ...failing!, ...opening.message, type: 'monitoring.recovered' },
  } as const;
  return (tx, isFiring) => insertAlertEvents(tx, [{ ...(isFiring ? opening : end), facts }]);
}
