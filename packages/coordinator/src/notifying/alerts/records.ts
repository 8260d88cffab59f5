/** Notes an answer in the audit log, and on the alert's incident or warning, where the previous release reads it. */
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { lock, tryLock } from '../../platform/store/advisory-locks.ts';
import { insertAudits } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { retireAck } from '../../platform/store/incident-notes-table.ts';
import { lockIncidents, selectIncidents } from '../../platform/store/incidents.ts';
import { addNotes } from '../../alerting/incidents/notes.ts';
import { isIncident } from '../../messages/kinds/incident.ts';
import { hasWarning } from '../../messages/kinds/warning.ts';
import { lockSourcesOf, updateWarningAcks } from '../../alerting/warnings/warnings-table.ts';
import type { Alert, Answer } from './alert.ts';

const listIds = (alerts: readonly Alert[]): string[] => alerts.map(({ id }) => id);
const ofIncidents = (all: readonly Alert[]) => all.filter(({ message }) => isIncident(message));
const ofOthers = (all: readonly Alert[]) => all.filter(({ message }) => !isIncident(message));

/** Keeps what raised the alerts from changing them. Returns the ids of those that it has locked. */
export async function lockRecords(
  tx: Queryable,
  alerts: readonly Alert[],
  skipsLocked: boolean,
): Promise<string[]> {
  const incidents = await lockIncidents(tx, listIds(ofIncidents(alerts)), skipsLocked);
  const [locked, others] = [incidents.map(({ id }) => id), listIds(ofOthers(alerts))];
  if (others.length === 0 || (skipsLocked && !(await tryLock(tx, 'warnings')))) return locked;
  await lockSourcesOf(tx, others);
  await lock(tx, 'warnings');
  return [...locked, ...others];
}

/** An escalation is a plain note, which the timelines of earlier releases can show. */
const NOTE_KINDS = { acknowledged: 'ack', unacknowledged: 'unack', escalated: 'note' } as const;

/** `alerts` are as the answer has left them. */
export async function recordAnswer(tx: Queryable, alerts: readonly Alert[], answer: Answer) {
  const { act, actor } = answer;
  const note = act === 'escalated' ? 'Escalated to the next step' : (alerts[0]?.ack?.note ?? null);
  const ends = new Map(ofIncidents(alerts).map(({ id, ack }) => [id, ack?.until]));
  if (ends.size > 0) {
    const incidents = (await selectIncidents(tx, [...ends.keys()])).map((incident) => {
      const until = ends.get(incident.id);
      return { ...incident, until: until === undefined ? null : new Date(until) };
    });
    await retireAck(tx, [...ends.keys()]);
    await addNotes(tx, incidents, { kind: NOTE_KINDS[act], note, isPublic: false, actor }, act);
  }
  const others = ofOthers(alerts);
  if (others.length === 0) return;
  await updateWarningAcks(tx, others);
  await insertAudits(
    tx,
    others.map(({ id, message }) => ({
      actor,
      action: `${hasWarning(message) ? 'warning' : 'notice'}.${act}`,
      subject: id,
      ...(act === 'acknowledged' && { after: digestOfState({ note }) }),
    })),
  );
}
