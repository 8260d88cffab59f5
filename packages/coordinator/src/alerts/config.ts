/** Loads the router's current configuration. */
import { maintenanceOf, type RoutingConfig } from '@trustmonitor/alerting';
import type { ChannelType, QuarantineReason } from '@trustmonitor/protocol';
import { runningWindows } from '../maintenance/running.ts';
import { selectRouting } from './alerts-table.ts';
import { digestOfState } from '../runtime/state-digest.ts';
import { selectReceivers } from '../store/channels.ts';
import type { Queryable } from '../store/database.ts';
import { selectDrains } from '../fleet/drains/drains-table.ts';
import { selectQuarantine } from '../fleet/quarantine/quarantine-table.ts';
import { selectOpenSilences } from './silences-table.ts';
import { selectSubjects } from './subjects-table.ts';
import { quarantinedIn } from '../fleet/quarantine/plan.ts';

/** The most alerts in one message. */
const MAX_ITEMS = 100;
/** These need one request per alert, and all requests must finish within 10 s. */
const ONE_REQUEST_PER_ALERT: readonly ChannelType[] = ['pagerduty', 'opsgenie', 'jsm'];
const MAX_REQUESTS = 20;
/** These wake people up, so warnings reach them only by a route. */
const PAGING: readonly ChannelType[] = ['pagerduty', 'opsgenie', 'jsm', 'twilio', 'pushover'];

const REASONS: Readonly<Record<QuarantineReason, string>> = {
  canaries: 'its canaries fail',
  flagged: 'its agents are unreliable',
  lost: 'none of its agents is connected',
};

/** `keys`: the subjects of the alerts, see `selectSubjects`. */
export async function readRoutingConfig(
  db: Queryable,
  atMs: number,
  keys: readonly string[] = [],
): Promise<RoutingConfig> {
  const channels = await selectReceivers(db);
  const tree = (await selectRouting(db)) ?? {};
  const windows = await runningWindows(db, atMs);
  const quarantined = quarantinedIn(await selectQuarantine(db));
  const { region: drained } = await selectDrains(db);
  return {
    tree,
    version: digestOfState({ tree, channels }).slice(0, 16),
    channels: new Map(
      channels.map(({ id, type, receiver }) => [
        id,
        {
          maxItems: ONE_REQUEST_PER_ALERT.includes(type) ? MAX_REQUESTS : MAX_ITEMS,
          receiver,
          isPaging: PAGING.includes(type),
        },
      ]),
    ),
    subjects: await selectSubjects(db, keys),
    silences: (await selectOpenSilences(db, new Date(atMs))).map(
      ({ id, match, startsAt, endsAt, reason }) => ({
        id,
        match,
        reason,
        fromMs: startsAt.getTime(),
        untilMs: endsAt.getTime(),
      }),
    ),
    regionsOut: new Map([
      ...quarantined.map(({ region, reason }): [string, string] => [region, REASONS[reason]]),
      ...[...drained.keys()].map((region): [string, string] => [region, 'it is drained']),
    ]),
    mutesOf: (monitor, at) => {
      const found = maintenanceOf(windows, monitor, at);
      if (found === null) return [];
      return [{ kind: 'maintenance', by: found.id, untilMs: found.until, why: found.reason }];
    },
  };
}
