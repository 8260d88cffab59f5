/** The router's settings over the past: today's rules and people, with the silences and maintenance of each moment. */
import type { PastSettings, RoutingConfig, Subject } from '@trustmonitor/alerting';
import { MINUTE_MS } from '@trustmonitor/protocol';
import { windowsSince } from '../../history/maintenance/running.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { buildConfig, type Settings } from '../coverage/settings.ts';
import { ownRoutes, settleMsOf } from '../../messages/facts.ts';
import { calleesIn, calleesOf } from '../../recipients/on-call/callees.ts';
import { muteDuring } from '../routing/config.ts';
import type { MonitorEdit } from './edits.ts';
import { hasPagedChats, selectPastSilences } from './past-table.ts';

/** What comes from the past, and not from today's settings. */
export type Holds = Pick<RoutingConfig, 'silences' | 'mutesOf'> & {
  readonly hadOnlyChats: boolean;
};
export type Subjects = RoutingConfig['subjects'];

export async function readHolds(db: Queryable, sinceMs: number): Promise<Holds> {
  return {
    silences: await selectPastSilences(db, sinceMs),
    mutesOf: muteDuring(await windowsSince(db, sinceMs)),
    hadOnlyChats: await hasPagedChats(db, sinceMs),
  };
}

export function buildPastSettings(
  settings: Settings,
  subjects: Subjects,
  { hadOnlyChats, ...holds }: Holds,
): PastSettings {
  const own = [...subjects.values()].flatMap(({ alerts }) => calleesOf(alerts));
  const names = [
    ...new Set([...calleesIn(settings.tree), ...own].map(({ name }) => name)),
  ].toSorted();
  // Hours and shifts change on whole minutes.
  const byMinute = new Map<number, RoutingConfig>();
  return {
    tree: settings.tree,
    hadOnlyChats,
    configAt(atMs) {
      const minuteMs = atMs - (atMs % MINUTE_MS);
      const config = byMinute.get(minuteMs) ?? {
        ...buildConfig(settings, names, minuteMs, subjects),
        ...holds,
      };
      byMinute.set(minuteMs, config);
      return config;
    },
  };
}

export function withEdits(subjects: Subjects, edits: readonly MonitorEdit[]): Subjects {
  const all = new Map(subjects);
  for (const { edited, teams } of edits) {
    const { id, name, group, labels, dependsOn = [] } = edited;
    const subject: Subject = {
      ...subjects.get(id),
      revision: 'edited',
      life: 'watched',
      monitor: { id, name, group, labels, teams },
      dependsOn,
      settleMs: settleMsOf(edited),
      alerts: ownRoutes(edited.alerts),
    };
    all.set(id, subject);
  }
  return all;
}
