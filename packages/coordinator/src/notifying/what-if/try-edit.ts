/**
 * Tries edits of monitors and of the routing on the past. It only reads.
 *
 *     past.ts         what the edits can change: trouble in the timeline, and the alerts around it
 *     find-cases.ts   the engine: which incidents would have opened, at best and at worst
 *     compare.ts      the router: who would have been woken
 *     tally.ts        the sums, without the cases that the present settings do not reproduce
 */
import { formatTimestamp, measureOutage, type Replay } from '@trustmonitor/protocol';
import { addOutages } from '../../history/timeline/outages.ts';
import { listSome } from '../../platform/runtime/text.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Settings } from '../coverage/settings.ts';
import type { Case } from './cases.ts';
import { routeCases } from './compare.ts';
import { assessEdit, type MonitorEdit, type ReplayableEdit } from './edits.ts';
import { findCases } from './find-cases.ts';
import { buildPastSettings, withEdits } from './past-settings.ts';
import { findPeriod, readPast, type Past, type ReplayScope } from './past.ts';
import { compareSent, listPagedChannels } from './sent.ts';
import { addTallies, listParts, tallyPart, type Tally } from './tally.ts';
import { describeConfirmation, describePeriod, writeRefusal, writeReplay } from './words.ts';

/** The settings as an edit of the routing would leave them. */
export type Reroute = (stored: Settings) => Promise<Settings>;

/** Null if none of the edits affects who is paged, or when. */
export async function tryEdits(
  db: Queryable,
  all: readonly MonitorEdit[],
  reroute: Reroute | null,
  scope: ReplayScope,
): Promise<Replay | null> {
  const assessed = all.map((edit) => ({
    id: edit.edited.id,
    found: assessEdit(edit, scope.members),
  }));
  const edits = assessed.flatMap(({ found }) => (typeof found === 'string' ? [] : (found ?? [])));
  const refused = assessed.flatMap(({ id, found }) =>
    typeof found === 'string' ? { id, why: found } : [],
  );
  const notes = [...Map.groupBy(refused, ({ why }) => why)].map(
    ([why, some]) =>
      `The edit of ${listSome(some.map(({ id }) => id))} cannot be tried on the past: ${why}.`,
  );
  if (edits.length === 0 && reroute === null) {
    const [first, ...others] = notes;
    return first === undefined ? null : writeRefusal(first, scope.nowMs, others);
  }
  const past = await readPast(db, edits, reroute !== null, scope);
  const replay =
    past === null
      ? writeReplay(addTallies([]), findPeriod(edits, false, scope), [])
      : await withOutageTimes(db, await replayPast(past, edits, reroute, scope), scope.nowMs);
  return { ...replay, ...describeConfirmation(edits), leftOut: [...replay.leftOut, ...notes] };
}

/** Gives each real outage the start and the length that its incident shows everywhere else. */
export async function withOutageTimes(
  db: Queryable,
  replay: Replay,
  nowMs: number,
): Promise<Replay> {
  const real = replay.outages.flatMap(({ incident: id }) => (id === null ? [] : { id }));
  if (real.length === 0) return replay;
  const known = new Map((await addOutages(db, real, nowMs)).map((one) => [one.id, one]));
  const outages = replay.outages.map((one) => {
    const outage = known.get(one.incident ?? '');
    if (outage === undefined) return one;
    return {
      ...one,
      beganAt: formatTimestamp(outage.beganAtMs),
      durationMs: Math.round(measureOutage(outage, nowMs)),
    };
  });
  return { ...replay, outages };
}

export async function replayPast(
  past: Past,
  edits: readonly ReplayableEdit[],
  reroute: Reroute | null,
  scope: ReplayScope,
): Promise<Replay> {
  const { budget, nowMs } = scope;
  const { settings, subjects, holds, unsearched } = past;
  const routings = {
    before: buildPastSettings(settings, subjects, holds),
    after: buildPastSettings(
      (await reroute?.(settings)) ?? settings,
      withEdits(subjects, edits),
      holds,
    ),
  };
  const searched = edits.filter(({ edited }) => !unsearched.includes(edited.id));
  const ids = new Set(searched.map(({ edited }) => edited.id));
  const isEdited = ({ monitor, real }: Case): boolean =>
    reroute !== null ||
    (ids.has(monitor ?? '') && real.every(({ facts }) => facts.kind === 'incident'));
  const found = await findCases(past, searched, budget.take(0.65));
  const channels = listPagedChannels(routings.before, nowMs);
  const tallies: Tally[] = [];
  let { fromMs } = found;
  for (const part of listParts(found.cases, fromMs, nowMs)) {
    if (!part.around.some(isEdited)) continue;
    const tally = await budget.attempt(async () => {
      const pages = await budget.finish(routeCases(part.around, routings, part.untilMs));
      const wasSent = compareSent(past.sent, pages.sent, channels);
      const isReproduced = ({ real }: Case): boolean => real.every(wasSent);
      return tallyPart(part, pages, { isEdited, isReproduced, nowMs });
    });
    if (tally === null) {
      fromMs = (part.own.at(-1)?.fromMs ?? nowMs) + 1;
      break;
    }
    tallies.push(tally);
  }
  const asked = findPeriod(edits, reroute !== null, scope);
  const notes = [
    ...(unsearched.length === 0
      ? []
      : [`There was no time to try the stricter limits of ${listSome(unsearched)}.`]),
    ...(fromMs > asked.fromMs
      ? [
          `The rest of the last ${describePeriod(asked)} is left out: it has too much to replay at once.`,
        ]
      : []),
  ];
  if (tallies.length === 0 && notes.length > 0)
    return writeRefusal(
      'There was too much to replay in time. Try again when the server is less busy, or with fewer edits.',
      nowMs,
    );
  if (reroute !== null && settings.slos.length + settings.sources.length > 0)
    notes.push('The alerts of SLOs and of sources are not replayed.');
  return writeReplay(addTallies(tallies), { fromMs, toMs: nowMs }, notes);
}
