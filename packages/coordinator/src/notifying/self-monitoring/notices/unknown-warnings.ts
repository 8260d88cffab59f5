/** Keeps a warning open for each monitor that is announced by name: see `unknown-monitors.ts`. */
import { lock } from '../../../platform/store/advisory-locks.ts';
import { reportProblems } from '../../../alerting/warnings/report.ts';
import { selectUnreported, type Unreported } from './unknown-table.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';
import { polled } from '../../../platform/store/has-rows.ts';

const AT_ONCE = 200;
/** It may hide an outage, so it is routed as one, and a monitor's `warnings` cannot turn it off. */
const KIND = { name: 'unknown', route: 'outage' } as const;

export class UnknownWarnings extends BackgroundJob<TaskDeps & { readonly apiUrl: string }> {
  protected readonly plan = { name: 'announce-unknown-monitors', everyMs: 5_000 };

  async run(): Promise<void> {
    const { database, clock, apiUrl } = this.deps;
    if ((await selectUnreported(polled(database), 1)).length === 0) return;
    await database.transaction(async (tx) => {
      await lock(tx, 'warnings');
      for (const one of await selectUnreported(tx, AT_ONCE)) {
        const kind = one.isQuiet ? { name: KIND.name } : KIND;
        const report = { kind, monitor: one.definition, atMs: clock(), ...describe(one) };
        await reportProblems(tx, report, apiUrl);
      }
    });
  }
}

function describe({ definition: { id, name, enabled }, isDeleted, reason }: Unreported) {
  if (reason === null) {
    const what = isDeleted ? 'was deleted' : enabled ? 'has a verdict now' : 'was paused';
    return { problems: [], resolution: `${name} ${what}` };
  }
  const advice = `Check ${name} yourself: an outage would go unnoticed. \`trustmonitor rounds ${id}\` shows how each region voted.`;
  return { problems: [{ summary: `${name} has no verdict`, reason, advice }] };
}
