/** Names the servers whose monitors are checked less often than their intervals say. */
import { STEP } from '../../../core/rounds/pacing/limit.ts';
import { selectBusyServers, type BusyServer } from '../../../core/rounds/pacing/limits-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { Notice } from './notices.ts';

const TOPIC = 'server.limited';

/** `known`: the open notices. One stays open while a higher rate is tried, which a refusal may take back. */
export async function findLimitNotices(db: Queryable, known: readonly Notice[]): Promise<Notice[]> {
  return (await selectBusyServers(db, STEP)).flatMap((server): Notice[] => {
    const subject = formatEndpoint(server.server);
    if (server.need > server.perSecond)
      return [{ topic: TOPIC, subject, detail: describe(server), blinds: false }];
    return known.filter(
      (one) => server.isLearned && one.topic === TOPIC && one.subject === subject,
    );
  });
}

function describe({ server, name, monitors, need, perSecond, isLearned }: BusyServer): string {
  const [address, host] = [formatEndpoint(server), formatEndpoint(name)];
  const why = isLearned ? 'its rate limit' : 'TM_SERVER_RATE';
  const remedy = isLearned ? 'Exempt the agents from the limit' : 'Raise that setting';
  return (
    `The ${monitors} monitors on ${address}${host === address ? '' : `, such as ${host},`} are checked less often: ` +
    `they need ${round(need)} requests a second, and ${why} allows ${round(perSecond)}. ` +
    `${remedy}, or make their intervals ${round(need / perSecond, Math.ceil)} times as long`
  );
}

const round = (value: number, toWhole = Math.round): number => toWhole(value * 10) / 10;

/** The pacer writes a space before the port, which is empty for HTTP and HTTPS. */
const formatEndpoint = (key: string): string => key.trimEnd().replace(' ', ' port ');
