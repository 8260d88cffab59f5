/** Actions on monitors and incidents that any page can offer, each with its undo. */
import { route } from '@trustmonitor/client';
import type {
  AlertResource,
  BulkResult,
  IncidentResource,
  Selector,
  SilenceResource,
} from '@trustmonitor/protocol';
import { nameGroup } from '../model/incident-group.ts';
import { selectorBatches } from '../model/selector.ts';
import {
  nameSome,
  reportChange,
  reportRestore,
  type Outcome,
  type Monitors,
  type Wording,
} from '../model/outcomes.ts';
import { asError } from '../model/errors.ts';
import { clockOf, plural } from '../model/words.ts';
import { CONFIRMED, remove, write } from './client.ts';
import { clearCache, reloadAll } from './resource.ts';
import { showReport, showToast } from '../model/toast.ts';

export interface Subject extends Monitors {
  /** Narrows a silence. */
  readonly only?: Omit<Selector, 'monitors'>;
}

export const subjectOf = (monitors: readonly { monitor: string; name: string }[]): Subject => ({
  monitors: monitors.map(({ monitor }) => monitor),
  names: new Map(monitors.map(({ monitor, name }) => [monitor, name])),
  words: nameSome(monitors.map(({ name }) => name)),
});

/** With its whole group. */
export async function acknowledgeAlert({
  id,
  title,
}: Pick<AlertResource, 'id' | 'title'>): Promise<void> {
  await write('POST', route('/v1/alerts/{id}/ack', { id }), {});
  showToast(`Acknowledged: ${title}. Reminders stop.`);
}

export const acknowledge = (incident: IncidentResource): Promise<void> =>
  acknowledgeAlert({ id: incident.id, title: nameGroup(incident) });

export async function unacknowledge({ id }: Pick<AlertResource, 'id'>): Promise<void> {
  await remove(route('/v1/alerts/{id}/ack', { id }), CONFIRMED);
  showToast('No longer acknowledged. Notifications start again.');
}

export async function silence(subject: Subject, until: Date, onChange: () => void): Promise<void> {
  const { monitors, only, names } = subject;
  const made: SilenceResource[] = [];
  const silenced: BulkResult['monitors'] = [];
  const failed: Outcome[] = [];
  for (const part of selectorBatches(monitors)) {
    const body = {
      match: { ...only, monitors: part },
      until: until.toISOString(),
      reason: 'Silenced in the console',
    };
    try {
      made.push(await write('POST', '/v1/silences', body));
      silenced.push(...part.map((id) => ({ id, change: 'silence' as const })));
    } catch (error) {
      // The earlier silences exist by now, and must not go unreported.
      if (made.length === 0) throw error;
      const words = `Not silenced: ${asError(error).message}`;
      failed.push(...part.map((id) => ({ name: names?.get(id) ?? id, words, needsReading: true })));
    }
  }
  onChange();
  const words = failed.length === 0 ? subject.words : plural(silenced.length, 'monitor');
  const wording = {
    done: (some: string) => `Silenced ${some} until ${clockOf(until)}.`,
    changed: 'Silenced',
    unchanged: 'Not silenced',
  };
  showReport(reportChange({ ...subject, words }, silenced, wording, failed), async () => {
    for (const { id } of made) await remove(route('/v1/silences/{id}', { id }), CONFIRMED);
    onChange();
  });
}

export async function endSilence(
  { id }: Pick<SilenceResource, 'id'>,
  onChange: () => void,
): Promise<void> {
  await remove(route('/v1/silences/{id}', { id }));
  onChange();
  showToast('Silence ended.');
}

const SWITCHES = {
  pause: { changed: 'Paused', unchanged: 'Already paused', opposite: 'resume' },
  resume: { changed: 'Resumed', unchanged: 'Already running', opposite: 'pause' },
} as const;

/** All or none. */
export async function setPaused(
  subject: Subject,
  action: 'pause' | 'resume',
  onChange: () => void,
  { isUndo = false } = {},
): Promise<void> {
  const { monitors } = await write('POST', '/v1/bulk', { ids: [...subject.monitors], action });
  onChange();
  const { opposite, ...wording } = SWITCHES[action];
  const done = (words: string): string => `${wording.changed} ${words}.`;
  const changed = monitors.flatMap(({ id, change }) =>
    change === 'unchanged' ? [] : { monitor: id, name: subject.names?.get(id) ?? id },
  );
  const undo = () => setPaused(subjectOf(changed), opposite, onChange, { isUndo: true });
  showReport(
    reportChange(subject, monitors, { ...wording, done }),
    isUndo || changed.length === 0 ? null : undo,
  );
}

const DELETION: Wording = {
  done: (words) => `Deleted ${words}. History and incidents are kept.`,
  changed: 'Deleted',
  unchanged: 'Not deleted',
};

/** All or none. `includeOwned`: the user has seen that a file manages some of them. */
export async function deleteAll(
  subject: Subject,
  includeOwned: boolean,
  onChange: () => void,
): Promise<void> {
  const ids = [...subject.monitors];
  const { monitors } = await write('POST', '/v1/bulk', { ids, action: 'delete', includeOwned });
  // Or Back would show a deleted monitor as it was, until its page has loaded.
  clearCache();
  onChange();
  reloadAll();
  showReport(reportChange(subject, monitors, DELETION), () => restoreAll(ids));
}

export async function restoreAll(ids: readonly string[]): Promise<void> {
  const result = await write('POST', '/v1/deleted-monitors/restore', { ids: [...ids] });
  clearCache();
  reloadAll();
  showReport(reportRestore(result));
}
