/**
 * Asks for checks of the dependencies of failing monitors, and collects the answers for the router.
 *
 * A dependent, its dependency and the router may be on three coordinators, and the database may be away. So questions go
 * through the broker to all coordinators, and each replies for its own monitors (`checker.ts`). Nothing is stored: a
 * question is repeated for as long as it matters, which also makes up for lost messages, restarts and moved shards.
 *
 * The loop asks at a monitor's first failure, so that both outages are confirmed side by side. The router asks for the
 * alerts that it holds, by the rules in `packages/alerting/src/routing/holds/dependencies.ts`.
 */
import { isDeepStrictEqual } from 'node:util';
import {
  askDependencies,
  type DependencyAnswer,
  type DependencyQuestion,
} from '@trustmonitor/alerting';
import type { Bus } from '@trustmonitor/bus';
import { dependencySubject } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Decisions } from '../../core/rounds/decisions.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { DependencyChecker, type CheckerDeps, type Reply } from './checker.ts';

/** Only coordinators have the key. A release that changes the messages changes the version. */
const SEAL = ['(dependencies)', 'v1'] as const;
const REPEAT_MS = 500;
const IDLE_MS = 60_000;
/** A question or a reply ends unless it is renewed in this time. The router renews its questions every 5 seconds. */
const KEPT_MS = 15_000;
/** Keeps the replies below the broker's limit of 1 MiB for a message. */
const QUESTIONS_PER_MESSAGE = 25;

type Said = { readonly from: string } & (
  | { readonly questions: readonly DependencyQuestion[] }
  | { readonly to: string; readonly replies: readonly Reply[] }
);

interface Deps extends CheckerDeps {
  readonly bus: Bus;
  readonly secretBox: SecretBox;
  readonly me: { readonly id: string };
  readonly countShards: () => number;
  /** Called when `answers` has changed. */
  readonly onAnswer: () => void;
  readonly log: Logger;
}

interface Asked {
  readonly question: DependencyQuestion;
  readonly atMs: number;
  /** By coordinator. */
  readonly replies: Map<string, Reply & { readonly atMs: number }>;
}

export class DependencyAsker extends BackgroundJob<Deps> {
  protected readonly plan = { name: 'ask-dependencies', everyMs: REPEAT_MS };
  /** By the key of their question. Every change makes a new map. */
  answers: ReadonlyMap<string, DependencyAnswer> = new Map();
  readonly #checker = new DependencyChecker(this.deps);
  readonly #asked = new Map<string, Asked>();
  #subscription: { unsubscribe(): void } | null = null;

  get isRunning(): boolean {
    return this.#subscription !== null;
  }

  /** Call once the loop runs. */
  override start(): void {
    const { bus, secretBox, log } = this.deps;
    this.#subscription = bus.subscribe(dependencySubject, ({ data }) => {
      try {
        this.#hear(JSON.parse(secretBox.open(...SEAL, Buffer.from(data).toString())) as Said);
      } catch (err) {
        log.debug({ err }, 'cannot take a message about dependencies');
      }
    });
    super.start();
  }

  override stop(): Promise<void> {
    this.#subscription?.unsubscribe();
    return super.stop();
  }

  ask(questions: readonly DependencyQuestion[]): void {
    const atMs = this.deps.clock();
    for (const asked of questions) {
      const known = this.#asked.get(asked.key);
      const question = known && known.question.sinceMs > asked.sinceMs ? known.question : asked;
      const replies: Asked['replies'] = known?.replies ?? new Map<string, never>();
      this.#asked.set(asked.key, { question, atMs, replies });
      if (known === undefined) this.wake();
    }
  }

  /** Call with the decisions of every turn. A dependency that fails asks its own, so a chain is followed to its end. */
  observe(decisions: Decisions): void {
    this.#checker.observe(decisions);
    for (const { scheduled, effect } of decisions.rounds) {
      const { definition, state: before } = scheduled;
      const { dependsOn } = definition;
      if (dependsOn === undefined || before.incident?.kind === 'down') continue;
      const towards = decisions.read(scheduled).state.streak?.towards ?? 'up';
      if (towards === 'up' || towards === before.streak?.towards) continue;
      const monitor = { ...definition, teams: this.deps.listTeams(definition.id) };
      this.ask(askDependencies({ monitor, dependsOn }, effect.round.closedAt));
    }
  }

  run(): number {
    const { clock, me } = this.deps;
    const oldestMs = clock() - KEPT_MS;
    this.#checker.forgetOld();
    for (const [key, { atMs, replies }] of this.#asked) {
      if (atMs < oldestMs) this.#asked.delete(key);
      for (const [from, reply] of replies) if (reply.atMs < oldestMs) replies.delete(from);
    }
    const all = [...this.#asked.values()].map(({ question }) => question);
    this.#take(me.id, this.#checker.reply(all));
    const foreign = all.filter(
      ({ key }) => this.#asked.get(key)?.replies.get(me.id)?.shards !== null,
    );
    for (const questions of partsOf(foreign, QUESTIONS_PER_MESSAGE))
      this.#say({ from: me.id, questions });
    return all.length === 0 ? IDLE_MS : REPEAT_MS;
  }

  #say(said: Said): void {
    const { bus, secretBox } = this.deps;
    bus.publish(dependencySubject, Buffer.from(secretBox.seal(...SEAL, JSON.stringify(said))));
  }

  #hear(said: Said): void {
    const from = this.deps.me.id;
    if (said.from === from) return;
    if ('questions' in said)
      this.#say({ from, to: said.from, replies: this.#checker.reply(said.questions) });
    else if (said.to === from) this.#take(said.from, said.replies);
  }

  #take(from: string, replies: readonly Reply[]): void {
    const { clock, countShards, onAnswer } = this.deps;
    const atMs = clock();
    for (const reply of replies) this.#asked.get(reply.key)?.replies.set(from, { ...reply, atMs });
    const answers = new Map<string, DependencyAnswer>();
    for (const [key, asked] of this.#asked) {
      const answer = combine([...asked.replies.values()], countShards());
      if (answer !== null) answers.set(key, answer);
    }
    if (isDeepStrictEqual(answers, this.answers)) return;
    this.answers = answers;
    onAnswer();
  }
}

/** Null while a coordinator that may have one of the monitors has not replied. */
function combine(all: readonly Reply[], shardCount: number): DependencyAnswer | null {
  const owners = all.filter(({ shards }) => shards === null);
  const heard = new Set(all.flatMap(({ shards }) => shards ?? []));
  if (owners.length === 0 && heard.size < shardCount) return null;
  const replies = owners.length > 0 ? owners : all;
  return {
    checkedAtMs: Math.min(...replies.map(({ checkedAtMs }) => checkedAtMs)),
    failing: replies.flatMap(({ failing }) => failing),
    ...(replies.some(({ isRecovering }) => isRecovering) && { isRecovering: true }),
  };
}
