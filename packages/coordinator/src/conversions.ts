/**
 * Converts what earlier releases stored, before anything is decided or served. So all other code knows only today's forms.
 *
 * Each conversion may be interrupted, and several coordinators may run it at the same time. Once it has ended, its
 * name is stored, and it never runs again.
 */
import { sealStoredAddresses } from './recipients/channels/address-sealer.ts';
import { completeOpenAlerts } from './notifying/routing/earlier-alerts.ts';
import { convertNotices } from './notifying/self-monitoring/notices/convert.ts';
import type { Common } from './common.ts';
import { convertMinutes } from './history/rollups/convert-minutes.ts';
import { convertTimelines } from './history/timeline/convert.ts';
import { convertListedUnobserved } from './history/timeline/listed-unobserved.ts';
import { turnOnJudgements } from './manage/monitors/always-on.ts';
import { closePausedIncidents } from './manage/monitors/paused-incidents.ts';
import { assignEarlierWrites } from './platform/clients/index.ts';
import { adoptEarlierWrites } from './platform/store/tenures/index.ts';
import { convertOnce } from './platform/store/upgrade.ts';
import { claimUnclaimed } from './platform/teams/review.ts';

export async function convertStoredData(deps: Common): Promise<void> {
  const { database, log } = deps;
  await convertOnce(database, log, {
    teams: () => claimUnclaimed(database),
    tenures: () => adoptEarlierWrites(database),
    minutes: () => convertMinutes(database),
    // The name `timelines` is taken: releases that stored it could still write such spans afterwards.
    'legacy-spans': () => convertTimelines(database, deps.clock()),
    'open-alerts': () => completeOpenAlerts(database),
    'paused-incidents': () => closePausedIncidents(deps),
    notices: () => convertNotices(deps),
    judgements: () => turnOnJudgements(deps),
  });
  // At every start, because the previous release writes more for as long as it runs beside this one.
  await convertListedUnobserved(deps);
  await assignEarlierWrites(database);
  await sealStoredAddresses(database, deps.secretBox);
}
