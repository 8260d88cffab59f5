/** Explains the incidents that the decision loop commits, and queues their alerts. */
import type { Verdict } from '@trustmonitor/protocol';
import { insertAlertEvents } from '../../messages/alerts-table.ts';
import { announcementOf, summarise, withRelapse } from '../../messages/announce.ts';
import { ALERT_STEPS, incidentFacts } from '../../messages/facts.ts';
import type { LinkSettings } from '../../messages/links.ts';
import { lookAround } from '../causes/around.ts';
import { explain, type Opened } from '../causes/explain.ts';
import {
  selectLastGood,
  type Before,
  type JournalIndex,
} from '../../platform/store/rounds/index.ts';
import type { Announcer, ProvenStep, SummarisedStep } from '../../core/signing/record-incident.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectIncidents } from '../../platform/store/incidents.ts';
import { describeUsersHit } from './users-hit.ts';
import { addLateRegions } from './late-regions.ts';

export class IncidentAnnouncer implements Announcer {
  readonly completeIncidents = addLateRegions;
  readonly #clock: Clock;
  readonly #links: Pick<LinkSettings, 'apiUrl'>;
  readonly #verdictNow: Verdict | undefined;

  /** `verdictNow`: for a recovery that is found late, when the monitor fails again. */
  constructor(clock: Clock, links: Pick<LinkSettings, 'apiUrl'>, verdictNow?: Verdict) {
    this.#verdictNow = verdictNow;
    this.#clock = clock;
    this.#links = links;
  }

  /** An opening also gets its likely cause. */
  async summarise(
    tx: Queryable,
    steps: readonly ProvenStep[],
    journalIndex?: JournalIndex,
  ): Promise<SummarisedStep[]> {
    const lastGood = await selectLastGood(tx, steps.flatMap(beforeOpening), journalIndex);
    const opened: Opened[] = [];
    const summarised = steps.map(({ step, results }) => {
      if (step.effect.step !== 'open') return { ...step, summary: summarise(step, results) };
      const [{ id }, monitor] = [step.effect.incident, step.scheduled.definition];
      const good = lastGood.get(monitor.id) ?? [];
      const summary = summarise(step, results, good);
      const votes = results.flatMap(({ result }) => (result.round === id ? [result] : []));
      const { regions, addresses } = summary;
      opened.push({ id, monitor, regions, addresses, votes, good });
      return { ...step, summary };
    });
    if (opened.length === 0) return summarised;
    const ids = opened.map(({ monitor }) => monitor.id);
    const explanations = await explain(tx, opened, await lookAround(tx, this.#clock(), ids));
    return summarised.map((step) => {
      const explanation = explanations.get(step.effect.incident.id);
      return { ...step, summary: { ...step.summary, ...(explanation && { explanation }) } };
    });
  }

  async queueAlerts(tx: Queryable, steps: readonly SummarisedStep[]): Promise<void> {
    const older = steps.flatMap(({ effect }) => (effect.step === 'open' ? [] : effect.incident.id));
    const stored = new Map(
      (await selectIncidents(tx, older)).map(({ id, summary }) => [id, summary]),
    );
    const usersHit = await describeUsersHit(tx, steps, this.#clock());
    const events = steps.map((step) => {
      const { scheduled, effect, summary } = step;
      const { id } = effect.incident;
      const usual = announcementOf(step, summary, stored.get(id) ?? summary, this.#links);
      const message = withRelapse(usual, this.#verdictNow);
      return {
        step: ALERT_STEPS[effect.step],
        facts: incidentFacts(
          scheduled.definition,
          { id, ...message, signs: summary.signs, passedAtMs: summary.passedAtMs },
          effect.rounds,
        ),
        message: { ...message, users: usersHit.get(id) ?? message.users },
      };
    });
    await insertAlertEvents(tx, events);
  }
}

/** The last good results are needed only when an incident opens. */
function beforeOpening({ step: { scheduled, effect } }: ProvenStep): Before[] {
  const [first] = effect.rounds;
  if (effect.step !== 'open' || first === undefined) return [];
  return [{ monitor: scheduled.definition.id, round: first.id }];
}
