/** Replays one stretch of a monitor's rounds under its present settings and under an edit. Pure. */
import type { Monitor } from '@trustmonitor/protocol';
import { listEpisodes, replayEdit, replayPresent, type PastSetup } from '@trustmonitor/quorum';
import { buildEngineConfig } from '../../core/rounds/engine-config.ts';
import { nextTick } from '../../core/rounds/schedule.ts';
import { buildCase, buildUnknown, type Case, type PastAlert } from './cases.ts';
import { changesLimits, type ReplayableEdit } from './edits.ts';
import { judgeRounds, type ReadRound } from './judge-again.ts';
import type { Stretch } from './stretches.ts';

/** The cases that begin in the stretch. `incidents`: the monitor's real ones, oldest first. */
export function* replayStretch(
  { stored, edited, without }: ReplayableEdit,
  rounds: readonly ReadRound[],
  incidents: readonly PastAlert[],
  stretch: Stretch,
  nowMs: number,
): Generator<void, Case[]> {
  const { definition, checkDigest, state } = stored;
  const [first, last] = [rounds[0], rounds.at(-1)];
  // A result names its failed assertions by their places in the check that it ran.
  const ranOther = ({ results }: ReadRound) =>
    results.some(({ result }) => result.check !== checkDigest);
  const isOutdated = changesLimits(definition.check, edited.check) && rounds.some(ranOther);
  if (first === undefined || last === undefined || isOutdated)
    return [buildUnknown(edited.id, stretch)];
  const setUp = (monitor: Monitor): PastSetup => ({
    config: buildEngineConfig(monitor),
    rounds: judgeRounds(rounds, definition.check, monitor.check),
    storedIntervalMs: definition.intervalMs,
    nextTick: (afterMs) => nextTick(monitor.id, monitor.intervalMs, afterMs),
    reach: { lan: state?.lan, reached: state?.reached },
  });
  const present = yield* replayPresent(setUp(definition));
  const bounds = yield* replayEdit({ ...setUp(edited), without }, present);
  const real = incidents.filter(
    ({ openedAt, resolvedAt }) =>
      openedAt <= last.closedAt && (resolvedAt ?? Infinity) >= first.openedAt,
  );
  return listEpisodes(real, present, bounds)
    .filter(({ from }) => stretch.fromMs <= from && from < stretch.toMs)
    .map((episode) =>
      buildCase(episode, edited, stretch.read.toMs < nowMs ? stretch.read.toMs : null),
    );
}
