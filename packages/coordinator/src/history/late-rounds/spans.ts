/** What a replay changes in its monitor's timeline, by the rules of `core/rounds/timeline.ts`. Pure. */
import { cutOut, outsideOf, type Span } from '@trustmonitor/evidence';
import { uuid7Time } from '@trustmonitor/protocol';
import { applyStates } from '../../core/rounds/timeline-regions.ts';
import {
  findExpiryMs,
  listRecovery,
  SHORTEST_GAP_MS,
  toSpanState,
} from '../../core/rounds/timeline.ts';
import { isUnobserved, type MarkedSpan } from '../../platform/store/timeline.ts';
import type { Gap } from './gap.ts';
import { ENDLESS, flatten, type Layer } from './layers.ts';
import type { Episode, Replay } from './replay.ts';

export function listSpans(gap: Gap, replay: Replay): MarkedSpan[] {
  const { episodes, worsening } = replay;
  // The loop has written `down` there, whatever its rounds said.
  const freed = replay.freed.map((span) => ({ ...span, toMs: Math.min(span.toMs, ENDLESS) }));
  const verdicts = listVerdicts(gap, replay, freed);
  const proven = gap.incidents.flatMap(({ kind, openedAtMs, resolvedAtMs }) =>
    kind === 'down' ? outsideOf({ fromMs: openedAtMs, toMs: resolvedAtMs ?? ENDLESS }, freed) : [],
  );
  const allowed = verdicts.flatMap((span) =>
    span.state === 'down' ? span : cutOut([span], proven),
  );
  const unwatched = freed.map((span): MarkedSpan => ({ ...span, state: 'unwatched' }));
  // Within a known incident, whatever late rounds have seen of a gap is down.
  const filled = cutOut(proven, outsideOf({ fromMs: 0, toMs: ENDLESS }, listGaps([gap.timeline])));
  const gaps = listGaps([gap.timeline, unwatched, verdicts]).filter(
    ({ fromMs, toMs }) => toMs - fromMs >= SHORTEST_GAP_MS,
  );
  const down = episodes.flatMap((one) =>
    one.known === undefined || one.end === 'resolved' || one === worsening
      ? listConfirmed(one)
      : [],
  );
  return flatten([
    unwatched,
    allowed,
    cutOut(down, gaps).map((span) => ({ ...span, state: 'down' })),
    cutOut(filled, [...gaps, { fromMs: gap.frontierMs, toMs: Infinity }]).map((span) => ({
      ...span,
      state: 'down',
    })),
    // They name the regions that differ.
    allowed.filter(({ state }) => state === 'down'),
  ]);
}

/** The time that no decided check covers, once the layers are laid over each other. */
function listGaps(layers: readonly Layer[]): Span[] {
  const gaps = flatten(layers).filter(({ state }) => isUnobserved(state));
  return flatten([gaps.map(({ fromMs, toMs }) => ({ fromMs, toMs, state: 'unwatched' }))]);
}

/** Of the late rounds, and of the live ones in `freed`. Each stands until the next, or until it expires. */
function listVerdicts(
  { rounds, pauses, frontierMs }: Gap,
  { decided }: Replay,
  freed: readonly Span[],
): MarkedSpan[] {
  const late = new Map(decided.map((one) => [one.closed.id, one]));
  const lateMs = decided.at(-1)?.closed.openedAt ?? 0;
  const newest = rounds.findLast(({ stored }) => stored !== undefined);
  // An undecided round gives way to the late ones, unless it begins the open span.
  const standing = rounds.filter((one) =>
    one.stored === undefined
      ? late.has(one.id)
      : one.stored.verdict !== 'unknown' || (one === newest && one.openedAtMs > lateMs),
  );
  return standing.flatMap(({ id, stored, rule, openedAtMs, closedAtMs }, i) => {
    const { closed, regions = [] } = late.get(id) ?? {};
    const isFreed = freed.some(({ fromMs, toMs }) => fromMs <= openedAtMs && openedAtMs < toMs);
    if (closed === undefined && !isFreed) return [];
    const state =
      closed === undefined ? (stored?.verdict ?? 'unknown') : toSpanState(closed, false);
    const [fromMs, next] = [uuid7Time(id), standing[i + 1]];
    const pausedMs = pauses.find((pause) => pause.fromMs > fromMs)?.fromMs ?? Infinity;
    const heldMs = Math.min(
      findExpiryMs({ id, closedAt: closedAtMs }, state, rule.definition),
      pausedMs,
    );
    const lastMs = freed.at(-1)?.toMs === ENDLESS ? ENDLESS : Math.min(heldMs, frontierMs);
    const toMs = next === undefined ? lastMs : Math.min(heldMs, uuid7Time(next.id));
    // A region's state applies from the first round that showed it, and is confirmed later.
    const current = regions.filter(
      (one) =>
        !closed?.votes.some(
          ({ region, vote }) => region === one.region && vote === 'up' && one.state === 'down',
        ),
    );
    return { fromMs, toMs, state, regions: applyStates({ state }, current) };
  });
}

/** The time that is down whatever single rounds say, as far as any have seen it. A verifier demands no more (`provenDown`). */
function listConfirmed({ steps, known, untilMs }: Episode): Span[] {
  const spans: Span[] = [];
  let fromMs = known?.standing === 'down' ? steps[0]?.effect.rounds[0]?.openedAt : undefined;
  for (const { scheduled, effect } of steps) {
    if (effect.verdict === 'down') fromMs ??= effect.rounds[0]?.openedAt;
    else if (fromMs !== undefined) {
      const changes = listRecovery(effect.rounds, scheduled.definition);
      const relief = changes.flatMap(({ atMs, state }, i) =>
        state === 'down' ? [] : { fromMs: atMs, toMs: changes[i + 1]?.atMs ?? effect.at },
      );
      spans.push(...outsideOf({ fromMs, toMs: effect.at }, relief));
      fromMs = undefined;
    }
  }
  return fromMs === undefined ? spans : [...spans, { fromMs, toMs: untilMs }];
}

/** The end of an outage whose checks broke off: its last verdict stands for a while. */
export function findUnseenEndMs({ untilMs }: Episode, spans: readonly MarkedSpan[]): number {
  const held = spans.find(({ fromMs, toMs }) => fromMs < untilMs && untilMs <= toMs);
  const isFailing = held?.state === 'down' || held?.state === 'partial';
  return isFailing && held.toMs < ENDLESS ? held.toMs : untilMs;
}
