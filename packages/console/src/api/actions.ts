/** Actions on monitors and incidents that any page can offer, each with its undo. */
import { route } from '@trustmonitor/client';
import type {
  AlertResource,
  BulkInput,
  IncidentResource,
  Selector,
  SilenceResource,
} from '@trustmonitor/protocol';
import { nameGroup } from '../model/incident-group.ts';
import { selectorBatches } from '../model/selector.ts';
import { clockOf, plural } from '../model/words.ts';
import { get, remove, send, write, CONFIRMED } from './client.ts';
import { reloadAll } from './resource.ts';
import { showToast } from '../model/toast.ts';

/** The target of an action, and its label. */
export interface Subject {
  readonly monitors: readonly string[];
  /** Narrows a silence. */
  readonly only?: Omit<Selector, 'monitors'>;
  /** `Shop front`, `3 monitors`. */
  readonly words: string;
}

export const subjectOf = (monitors: readonly { monitor: string; name: string }[]): Subject => ({
  monitors: monitors.map(({ monitor }) => monitor),
  words: monitors.length === 1 ? (monitors[0]?.name ?? '') : plural(monitors.length, 'monitor'),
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

export async function silence(
  { monitors, only, words }: Subject,
  until: Date,
  onChange: () => void,
): Promise<void> {
  const made: SilenceResource[] = [];
  for (const part of selectorBatches(monitors)) {
    const body = {
      match: { ...only, monitors: part },
      until: until.toISOString(),
      reason: 'Silenced in the console',
    };
    made.push(await write('POST', '/v1/silences', body));
  }
  onChange();
  showToast(`Silenced ${words} until ${clockOf(until)}.`, async () => {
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

/** All or none. Returns the monitors that changed. */
async function changeAll(ids: readonly string[], action: BulkInput['action']): Promise<string[]> {
  if (ids.length === 0) return [];
  const { monitors } = await write('POST', '/v1/bulk', { ids: [...ids], action });
  return monitors.flatMap((one) => (one.change === 'unchanged' ? [] : [one.id]));
}

const OPPOSITE = { pause: 'resume', resume: 'pause' } as const;

export async function setPaused(
  { monitors, words }: Subject,
  action: 'pause' | 'resume',
  onChange: () => void,
): Promise<void> {
  const changed = await changeAll(monitors, action);
  onChange();
  showToast(`${action === 'pause' ? 'Paused' : 'Resumed'} ${words}.`, async () => {
    // Undo only the monitors that changed.
    await changeAll(changed, OPPOSITE[action]);
    onChange();
  });
}

/** `includeOwned`: the user has seen that a file manages some of them. */
export async function deleteAll(
  { monitors, words }: Subject,
  includeOwned: boolean,
  onChange: () => void,
): Promise<void> {
  await write('POST', '/v1/bulk', { ids: [...monitors], action: 'delete', includeOwned });
  onChange();
  showToast(`Deleted ${words}. History and incidents are kept.`, async () => {
    for (const id of monitors) await restoreMonitor(id);
    reloadAll();
  });
}

/** The newest change is the deletion, and the one before it holds the last version. */
async function restoreMonitor(id: string): Promise<void> {
  const { data } = await get(route('/v1/monitors/{id}/changes', { id, limit: 2 }));
  await send('PUT', route('/v1/monitors/{id}', { id }), { body: data[1]?.spec });
}
