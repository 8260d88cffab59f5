/** The evaluator's store while PostgreSQL cannot be written. It keeps the kinds that can page; the others wait. */
import { newRoundId } from '../../core/rounds/round-id.ts';
import { WARNING_KINDS } from '../../alerting/warnings/kinds/index.ts';
import { asResolved, planStep, type Report } from '../../alerting/warnings/report.ts';
import type { LoadedWarnings, WarningStore, WarningWrite } from '../../alerting/warnings/store.ts';
import type { ListedWarning, StoredWarning } from '../../alerting/warnings/warnings-table.ts';
import type { WarningStep } from './news.ts';
import type { Snapshot } from './snapshot.ts';
import { isLater, readWarning } from './unstored-warnings.ts';
import type { Unstored } from './unstored.ts';

interface Deps {
  readonly snapshot: () => Snapshot;
  readonly unstored: Pick<Unstored, 'warnings'>;
  readonly publish: (steps: readonly WarningStep[]) => void;
}

/** Those that were open when they were last read, and what has happened since. */
export function recallWarnings({ snapshot, unstored }: Omit<Deps, 'publish'>): ListedWarning[] {
  const all = new Map(snapshot().warnings.map((one) => [one.id, one]));
  for (const news of unstored.warnings.steps.values()) {
    const [warning, known] = [readWarning(news), all.get(news.warning.id)];
    if (known !== undefined && !isLater(warning, known)) continue;
    all.set(warning.id, {
      ...warning,
      monitors: [news.monitor.id],
      monitorCount: 1,
      concernsOthers: false,
    });
  }
  return [...all.values()];
}

export class MemoryWarnings implements WarningStore {
  readonly kinds = WARNING_KINDS.filter(({ canPage }) => canPage);
  readonly #deps: Deps;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  load(monitors: readonly string[]): Promise<LoadedWarnings> {
    const open = this.#listOpen(monitors).map((one) => ({ ...one, monitor: one.subject }));
    return Promise.resolve({ open, memories: [] });
  }

  write(changes: readonly WarningWrite[]): Promise<void> {
    this.report(changes.flatMap(({ report }) => report ?? []));
    return Promise.resolve();
  }

  report(reports: readonly Report[]): void {
    const open = this.#listOpen(reports.map(({ monitor }) => monitor.id));
    const steps = reports.flatMap((report) => {
      const {
        kind,
        monitor,
        problems: [problem],
      } = report;
      const known = open.filter((one) => one.kind === kind.name && one.subject === monitor.id);
      if (problem === undefined)
        return known.map((one) => writeStep('resolved', asResolved(one, report), report));
      const teams = this.#deps.snapshot().memberships.get(monitor.id) ?? [];
      const { step, warning } = planStep(known[0] ?? null, problem, { ...report, teams });
      return step === null ? [] : [writeStep(step, warning, report)];
    });
    if (steps.length > 0) this.#deps.publish(steps);
  }

  /** Of these kinds, only a second opinion raises a shared warning, and none is asked here. */
  #listOpen(monitors: readonly string[]): StoredWarning[] {
    const ids = new Set(monitors);
    return recallWarnings(this.#deps).filter(
      ({ isShared, subject, resolvedAt }) => !isShared && resolvedAt === null && ids.has(subject),
    );
  }
}

function writeStep(
  step: WarningStep['step'],
  { openedAt, resolvedAt, ...warning }: StoredWarning,
  { monitor, atMs }: Report,
): WarningStep {
  const times = { openedAtMs: openedAt.getTime(), atMs: resolvedAt?.getTime() ?? atMs };
  return { type: 'warning', id: newRoundId(atMs), step, warning, monitor, ...times };
}
