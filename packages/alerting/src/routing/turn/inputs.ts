/** What an alert reads of the configuration, which a coordinator loads again for each turn. A change makes it due. */
import type { Selectable } from '@trustmonitor/protocol';
import { listRecovering } from '../escalation/recheck.ts';
import type { AlertState, MonitorMemory } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';

/** A change of any of these makes every alert due. */
export function writeCommonInputs(config: RoutingConfig, atMs: number): string {
  const { version, silences, regionsOut, failingChannels = [], unknown } = config;
  const running = silences.filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs);
  return JSON.stringify([
    version,
    running,
    [...regionsOut],
    failingChannels.toSorted(),
    unknown === undefined,
  ]);
}

/** Where the inputs of an alert, or of a monitor's memory, are looked up. */
export interface InputKeys {
  readonly monitorId: string;
  /** The next three are null for a monitor's memory. */
  readonly monitor: Selectable | null;
  readonly alertKey: string | null;
  readonly ackKey: string | null;
}

export function findInputKeys(key: string, value: AlertState | MonitorMemory): InputKeys {
  if (!('facts' in value)) return { monitorId: key, monitor: null, alertKey: null, ackKey: null };
  const {
    facts: { monitor },
    acknowledged,
  } = value;
  const ackKey = acknowledged && (acknowledged.carriedFrom ?? key);
  return { monitorId: monitor?.id ?? '', monitor, alertKey: key, ackKey };
}

/** Returns a function whose text changes with the inputs. It runs for every alert, so the usual case builds no string. */
export function readInputs(config: RoutingConfig, atMs: number): (keys: InputKeys) => string {
  const { subjects, unknown, ackEndsMs, regionsDown, mutesOf } = config;
  const recovering = listRecovering(config);
  return ({ monitorId, monitor, alertKey, ackKey }) => {
    const subject = subjects.size === 0 ? undefined : subjects.get(monitorId);
    let text = subject?.revision ?? 'none';
    if (subject && subject.life !== 'watched') text += ` ${subject.life}`;
    if (alertKey === null) return text;
    if (unknown?.size && unknown.has(monitorId)) text += ' unknown';
    if (recovering.size > 0 && recovering.has(monitorId)) text += ' recovering';
    if (ackKey !== null) text += ` ${ackEndsMs?.get(ackKey)}`;
    if (regionsDown?.size) text += ` ${regionsDown.get(alertKey)?.join()}`;
    const mutes = monitor && mutesOf(monitor, atMs);
    return mutes?.length ? text + JSON.stringify(mutes) : text;
  };
}
