/** Explains the incidents that the decision loop commits, and queues their alerts. */
import type { Result } from '@trustmonitor/protocol';
import { insertAlertEvents } from '../messages/alerts-table.ts';
import { announcementOf, summarise } from '../messages/announce.ts';
import { incidentFacts } from '../messages/facts.ts';
import type { LinkSettings } from '../messages/links.ts';
import { lookAround, type Around } from '../causes/around.ts';
import { explain } from '../causes/explain.ts';
import type { MonitorEffect, IncidentEffect } from '../../core/rounds/effects.ts';
import {
  selectLastGood,
  type Before,
  type StoredResult,
} from '../../platform/store/rounds/index.ts';
import type { Announcer, Summarise } from '../../core/signing/record-incident.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectIncident, type IncidentSummary } from '../../platform/store/incidents.ts';

type IncidentStep = MonitorEffect<IncidentEffect>;

const ALERT_STEPS = { open: 'opened', update: 'updated', resolve: 'resolved' } as const;

export class IncidentAnnouncer implements Announcer {
  readonly #clock: Clock;
  readonly #links: LinkSettings;

  constructor(clock: Clock, links: LinkSettings) {
    this.#clock = clock;
    this.#links = links;
  }

  async prepare(tx: Queryable, steps: readonly IncidentStep[]): Promise<Summarise> {
    const opening = steps.flatMap(beforeOpening);
    const good = await selectLastGood(tx, opening);
    const around = opening.length === 0 ? null : await lookAround(tx, this.#clock());
    return async (step, results) => {
      if (step.effect.step !== 'open' || around === null) return summarise(step, results);
      return explainOpening(
        tx,
        step,
        results,
        good.get(step.scheduled.definition.id) ?? [],
        around,
      );
    };
  }

  async queueAlert(tx: Queryable, step: IncidentStep, summary: IncidentSummary): Promise<void> {
    const { scheduled, effect } = step;
    const { id } = effect.incident;
    const opened = effect.step === 'open' ? null : await selectIncident(tx, id);
    const { regionsDown } = summary;
    await insertAlertEvents(tx, [
      {
        step: ALERT_STEPS[effect.step],
        facts: incidentFacts(scheduled.definition, { id, verdict: effect.verdict, regionsDown }),
        message: announcementOf(step, summary, opened?.summary ?? summary, this.#links),
      },
    ]);
  }
}

/** The last good results are needed only when an incident opens. */
function beforeOpening({ scheduled, effect }: IncidentStep): Before[] {
  const [first] = effect.rounds;
  if (effect.step !== 'open' || first === undefined) return [];
  return [{ monitor: scheduled.definition.id, round: first.id }];
}

/** The summary with the likely cause. `good`: the regions' results from when the monitor was last up. */
async function explainOpening(
  tx: Queryable,
  step: IncidentStep,
  results: readonly StoredResult[],
  good: readonly Result[],
  around: Around,
): Promise<IncidentSummary> {
  const summary = summarise(step, results, good);
  const { id } = step.effect.incident;
  const votes = results.flatMap(({ result }) => (result.round === id ? [result] : []));
  const opened = { id, monitor: step.scheduled.definition, regions: summary.regions, votes, good };
  return { ...summary, explanation: await explain(tx, opened, around) };
}
