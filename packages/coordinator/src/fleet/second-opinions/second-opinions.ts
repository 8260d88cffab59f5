/**
 * Answers the engine's `borrow` (see `second-opinion.ts` of `packages/quorum`): asks the places at once, hands the
 * functions' signed votes to the loop, and then the rest as one opinion. Whatever goes wrong here is an abstention.
 */
import { GLOBALPING, cleanText, ownViewOf, type Monitor, type Uuid7 } from '@trustmonitor/protocol';
import type { Borrowed, Opinion } from '@trustmonitor/quorum';
import { withTimeLimit } from '@trustmonitor/timeouts';
import type { Decisions } from '../../core/rounds/decisions.ts';
import type { MonitorEffect, Borrow } from '../../core/rounds/effects.ts';
import {
  selectLastGood,
  selectResults,
  type JournalIndex,
} from '../../platform/store/rounds/index.ts';
import { exposureOf, suspectIn, type Exposure } from './exposure.ts';
import { isLinkCut } from './own-link.ts';
import { reasonOf, type Answer, type BorrowedPlace, type Question } from './place.ts';
import type { BorrowedPlaces } from './places.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';

/** Left of the round's wait for looking at the link. */
const LINK_MS = 4_000;
/** A monitor that was looked at within this time no longer has the first claim to a budget. */
const LATELY_MS = 900_000;
/** An outage takes a look for each confirming round. */
const FIRST_LOOKS = 2;
/** A link may fail for one target first, and for all later. Less than the time for which an opinion stands. */
const ANSWERS_COUNT_MS = 240_000;

interface Deps extends TaskDeps {
  readonly places: BorrowedPlaces;
  readonly journalIndex?: JournalIndex;
  readonly onOpinion: (monitor: string, round: Uuid7, opinion: Opinion) => void;
}

export class SecondOpinions {
  readonly #deps: Deps;
  /** When places last voted on each monitor. */
  readonly #looks = new WeakMap<Monitor, number[]>();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  borrowedFor(monitor: Monitor): Borrowed | undefined {
    return this.#deps.places.borrowedFor(monitor);
  }

  /** Called by the loop with each turn that it has applied. */
  observe({ borrows, votes }: Pick<Decisions, 'borrows' | 'votes'>): void {
    const { places, onOpinion, log } = this.#deps;
    if (votes.some(({ effect }) => effect.vote === 'down')) places.refreshIfStale();
    for (const borrow of borrows) {
      const monitor = borrow.scheduled.definition.id;
      void this.#gather(borrow)
        .catch((error: unknown): Opinion => {
          if (!places.stopping.aborted)
            log.warn({ err: error, monitor }, 'cannot get a second opinion');
          return { relayed: [], why: 'the coordinator could not ask' };
        })
        .then((opinion) => onOpinion(monitor, borrow.effect.round, opinion));
    }
  }

  async #gather(borrow: MonitorEffect<Borrow>): Promise<Opinion> {
    const { scheduled, effect } = borrow;
    const { places, database, clock } = this.#deps;
    const { round, expiresInMs } = effect;
    const isFailure = effect.own === 'down';
    await places.refresh();
    const { own, exposure } = await this.#ownSide(borrow);
    if (exposure === 'private') return { relayed: [], why: 'the target is private' };

    const looks = (this.#looks.get(scheduled.definition) ?? []).filter(
      (at) => at > clock() - LATELY_MS,
    );
    const question = {
      scheduled,
      round,
      own,
      isFirstLook: isFailure && looks.length < FIRST_LOOKS,
    };
    const answers = await withTimeLimit(expiresInMs - LINK_MS, places.stopping, (signal) =>
      Promise.all(
        this.#placesOf(effect).map((place) => ask(place, { ...question, signal }, exposure)),
      ),
    );
    const relayed = answers.flatMap((answer) => answer.relayed);
    const why = cleanText(
      answers
        .flatMap((answer) => answer.why ?? [])
        .join('; ')
        .slice(0, 400),
    );
    if (answers.some((answer) => answer.why === null)) {
      this.#looks.set(scheduled.definition, [...looks, clock()].slice(-FIRST_LOOKS));
      return { relayed, why };
    }
    const { overruled, streak } = scheduled.state;
    const beganMs = overruled?.since ?? streak?.firstAt ?? effect.at;
    // After a long interval, the answers since the last look still count.
    const fromMs = Math.min(effect.at - ANSWERS_COUNT_MS, overruled?.askAt ?? Infinity);
    const sinceMs = Math.max(beganMs, fromMs);
    const isOwnLink =
      isFailure && (await isLinkCut({ class: own.failure, sinceMs }, places, database));
    return { relayed, why: why || 'no external probe is switched on', isOwnLink };
  }

  async #ownSide({ scheduled: { definition }, effect }: MonitorEffect<Borrow>) {
    const { database, places, journalIndex } = this.#deps;
    const { round } = effect;
    const stored = await selectResults(database, [round]);
    const results = stored.flatMap(({ result, counted }) => (counted ? [result] : []));
    const seen = results.find(({ outcome }) => (outcome === 'down') === (effect.own === 'down'));
    const good = await selectLastGood(database, [{ monitor: definition.id, round }], journalIndex);
    const known = [...results, ...(good.get(definition.id) ?? [])];
    return {
      own: ownViewOf(seen ?? { failure: null, response: null }),
      exposure: await exposureOf(definition.check, known, await places.guard()),
    };
  }

  #placesOf({ members, relays }: Borrow): BorrowedPlace[] {
    const { places } = this.#deps;
    return [
      ...places.functions.filter(({ key }) => members.some(({ region }) => region === key.region)),
      ...(relays && places.isRelaying ? [places.globalping] : []),
    ];
  }
}

async function ask(place: BorrowedPlace, question: Question, exposure: Exposure): Promise<Answer> {
  const { kind, name } = place.id;
  const failed = (why: string): Answer => ({ relayed: [], why });
  const refusal = kind === 'relay' ? whyNotInPublic(question.scheduled.definition, exposure) : null;
  const { relayed, why } =
    refusal !== null
      ? failed(refusal)
      : await place.ask(question).catch((error: unknown) => failed(reasonOf(error)));
  return { relayed, why: why && `${name === GLOBALPING ? 'Globalping' : name}: ${why}` };
}

function whyNotInPublic(monitor: Monitor, exposure: Exposure): string | null {
  if (exposure !== 'public') return 'the target is not known to be public';
  const suspect = suspectIn(monitor);
  return suspect === null ? null : `${suspect} looks like a secret, and measurements are public`;
}
