/** The agent's bans on disk. Ended bans are kept while they count towards escalation. */
import { join } from 'node:path';
import { FLOOD_ESCALATION } from '@trustmonitor/alerting';
import { Nullable, Strict, TrafficBan, parserOf } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import Type, { type Static } from 'typebox';
import { StateFile } from '../state-file.ts';

const Entry = Strict({
  /** As it is reported. */
  ban: TrafficBan,
  /** The address or network. */
  name: Type.String(),
  /** Null in a dry run. */
  helper: Nullable(Type.String()),
  liftedAtMs: Nullable(Type.Number()),
  /** Whether the helper may still hold it. */
  isHeld: Type.Boolean(),
  /** Whether it was ever in effect: only then is the next ban longer. */
  wasServed: Type.Boolean(),
});
export type Entry = Static<typeof Entry>;

const Ledger = Strict({
  /** Oldest first. */
  entries: Type.Array(Entry),
  /** Addresses of agents and operators; null until a coordinator has sent them. */
  protect: Nullable(Type.Array(Type.String())),
});
export type Ledger = Static<typeof Ledger>;

const parser = parserOf(Ledger, 'message.malformed');
const MAX_ENDED = 5_000;

export const ledgerFile = (folder: string, log: Logger): StateFile<Ledger> =>
  new StateFile(join(folder, 'bans.json'), parser, log);

/** `Infinity` for a permanent ban. */
export const endOf = ({ ban: { until }, liftedAtMs }: Entry): number =>
  liftedAtMs ?? (until === null ? Infinity : Date.parse(until));

export const isOpen = (entry: Entry, nowMs: number): boolean =>
  entry.liftedAtMs === null && endOf(entry) > nowMs;

export function pruned(entries: readonly Entry[], nowMs: number): Entry[] {
  const ended = entries.filter((entry) => !isOpen(entry, nowMs) && !entry.isHeld);
  const forgiven = ended.filter((entry) => nowMs - endOf(entry) > FLOOD_ESCALATION.forgiveMs);
  const dropped = new Set([...forgiven, ...ended.slice(0, -MAX_ENDED)]);
  return entries.filter((entry) => !dropped.has(entry));
}
