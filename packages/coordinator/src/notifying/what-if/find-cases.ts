/** The engine's half of a replay: which incidents the edited monitors would have had. */
import type { Budget } from './budget.ts';
import { keepAlert, type Case } from './cases.ts';
import type { ReplayableEdit } from './edits.ts';
import type { Past } from './past.ts';
import { replayStretch } from './replay-rounds.ts';
import { listStretches } from './stretches.ts';

/** A case for every alert of the past, oldest first. `fromMs`: from when all stretches were replayed in time. */
export async function findCases(
  past: Past,
  edits: readonly ReplayableEdit[],
  budget: Budget,
): Promise<{ cases: Case[]; fromMs: number }> {
  const deciding = edits.filter(({ changesIncidents }) => changesIncidents);
  const trouble = Map.groupBy(past.trouble, ({ monitor }) => monitor);
  const incidents = Map.groupBy(
    past.alerts.filter(({ facts }) => facts.kind === 'incident'),
    ({ facts }) => facts.monitor?.id,
  );
  const stretches = deciding.flatMap((edit) => {
    const { id, intervalMs } = edit.stored.definition;
    const own = incidents.get(id) ?? [];
    const sizes = { intervalMs, marginMs: past.marginsMs.get(id) ?? 0 };
    return listStretches(trouble.get(id) ?? [], own, sizes).map((stretch) => ({
      edit,
      own,
      stretch,
    }));
  });
  const replayed: Case[] = [];
  let { fromMs } = past.period;
  for (const { edit, own, stretch } of stretches.toSorted(
    (a, b) => b.stretch.toMs - a.stretch.toMs,
  )) {
    if (stretch.toMs <= fromMs) break;
    const found = await budget.attempt(async () => {
      const rounds = await past.readRounds(edit.stored.definition, stretch.read, budget);
      return budget.finish(replayStretch(edit, rounds, own, stretch, past.period.toMs));
    });
    if (found === null) fromMs = Math.min(stretch.toMs, past.period.toMs);
    else replayed.push(...found);
  }
  const replaced = new Set(replayed.flatMap(({ real }) => real));
  const unknown = new Set(deciding.flatMap(({ edited }) => incidents.get(edited.id) ?? []));
  const kept = past.alerts
    .filter((alert) => !replaced.has(alert))
    .map((alert): Case => ({
      ...keepAlert(alert),
      ...(unknown.has(alert) && { isUnknown: true }),
    }));
  // A stretch begins a little before its trouble, and so perhaps before the period.
  const cases = [...replayed, ...kept].map((one) =>
    one.isUnknown && one.fromMs < fromMs && one.untilMs > fromMs ? { ...one, fromMs } : one,
  );
  return { cases: cases.toSorted((a, b) => a.fromMs - b.fromMs), fromMs };
}
