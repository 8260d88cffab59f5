/**
 * A gated rollout with a canary, recorded as one deployment.
 *
 *     ask the gate -- not allowed, no answer, or a signal --> nothing is deployed
 *     record the start
 *     canary ------- it fails, or a signal -----------------> roll back
 *     watch -------- refused, the timeout, or a signal -----> roll back
 *     promote ------ it fails, or a signal -----------------> roll back
 *     record the end
 *
 * A rollback asks nobody. All output goes to stderr, because a closed stdout would end the process halfway.
 */
import { route } from '@trustmonitor/client';
import {
  DeploymentResource,
  GatePreview,
  formatDuration,
  isTrustMonitorError,
  type DeploymentFinish,
  type GateDecision,
} from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { usageError, type WatchTimes } from '../gate/options.ts';
import { describeOutcome, exitCodeOf, isAboutRequests } from '../gate/outcome.ts';
import { limitWait, watchGate, type Watch } from '../gate/watch.ts';
import { judgeFix, waivesForFix } from './override.ts';
import type { Release } from './plain.ts';
import { SIGNALS, exitCodeAfter, runAfterSignal, runInShell } from './user-command.ts';

export const STEPS = ['canary', 'promote', 'rollback'] as const;
/** The user's shell commands. */
export type Steps = Readonly<Record<(typeof STEPS)[number], string>>;

interface Plan {
  readonly release: Release;
  readonly steps: Steps;
  readonly times: WatchTimes;
  readonly override: string | undefined;
}

interface End extends Pick<DeploymentFinish, 'outcome'> {
  readonly code: number;
}

/** Why a rollout turns back. */
interface Setback extends End {
  readonly why: string;
}

const ENDS = { succeeded: 'was promoted', rolled_back: 'was rolled back', failed: 'failed' };

const isPassed = ({ outcome, override }: GateDecision): boolean =>
  outcome === 'allowed' || override !== undefined;

export class CanaryRollout {
  readonly #plan: Plan;
  readonly #api: ApiClient;
  readonly #context: Context;
  /** Its reason is the name of the first signal. */
  readonly #interruption = new AbortController();
  readonly #waivedRules = new Set<string>();
  #canaryDecision: string | undefined;

  constructor(plan: Plan, api: ApiClient, context: Context) {
    this.#plan = plan;
    this.#api = api;
    this.#context = context;
  }

  /** Returns the exit code. The API's errors are thrown only before anything is deployed. */
  async run(): Promise<number> {
    const decision = await this.#askToStart();
    if (!isPassed(decision)) {
      this.#say('Nothing was deployed. If this release is the fix, add --override REASON.');
      return exitCodeOf(decision);
    }
    const interrupt = (signal: NodeJS.Signals): void => this.#interruption.abort(signal);
    for (const signal of SIGNALS) process.on(signal, interrupt);
    try {
      const start = { ...this.#plan.release, outcome: 'running', decision: decision.id } as const;
      const { id } = await this.#api.post(
        '/v1/deployments',
        DeploymentResource,
        start,
        limitWait(),
      );
      const startedAt = performance.now();
      this.#say(`Deployment ${id} has started. Ctrl-C rolls it back.`);
      const setback =
        (await this.#step('canary')) ??
        (await this.#judgeCanary()) ??
        (await this.#step('promote'));
      const end: End =
        setback === null ? { outcome: 'succeeded', code: EXIT.ok } : await this.#rollBack(setback);
      await this.#finish(id, end, startedAt);
      return end.code;
    } finally {
      for (const signal of SIGNALS) process.off(signal, interrupt);
    }
  }

  async #askToStart(): Promise<GateDecision> {
    const {
      release: { service, version },
      override: reason,
    } = this.#plan;
    const preview = (stage: string): Promise<GatePreview> =>
      this.#api.post('/v1/gate/preview', GatePreview, { service, version, stage }, limitWait());
    const [production, canary] = [await preview('production'), await preview('canary')];
    // Only a stage with a source has this field. Without a monitor, the gate's own refusal says more.
    if (
      canary.isConclusive === undefined &&
      (canary.facts.monitors.length > 0 || reason !== undefined)
    ) {
      throw usageError(
        '--service',
        `no agent reports the stage canary of ${service}, so it cannot be judged`,
        "add an entry with `stage: canary` to an agent's traffic.yaml, or deploy without a canary: deployments run ... -- COMMAND",
      );
    }
    this.#say(`Asking the gate whether ${service} is fit for a rollout.`);
    // Its stricter thresholds would roll the canary back at once, through no fault of the release.
    const isFutile = canary.rules.some(
      ({ rule, result }) => result === 'failed' && !isAboutRequests(rule),
    );
    if (reason === undefined && isFutile && production.outcome !== 'refused')
      return this.#watch('canary', { isGathering: false, timeoutMs: 0 });
    const override =
      reason === undefined
        ? undefined
        : { reason, judge: () => 'allowed' as const, waives: () => true, shown: this.#waivedRules };
    return this.#watch('production', { isGathering: false, minMs: 0, override });
  }

  async #judgeCanary(): Promise<Setback | null> {
    const {
      times: { minMs, timeoutMs },
      override: reason,
    } = this.#plan;
    const timeout = formatDuration(timeoutMs);
    const override =
      reason === undefined
        ? undefined
        : { reason, judge: judgeFix, waives: waivesForFix, shown: this.#waivedRules };
    const outcome = 'rolled_back';
    const hint = reason === undefined ? '' : ' To promote sooner, lower --min-time.';
    this.#say(
      `Watching the canary for ${formatDuration(Math.min(minMs, timeoutMs))} to ${timeout}.${hint}`,
    );
    try {
      const decision = await this.#watch('canary', { isGathering: true, override });
      this.#canaryDecision = decision.id;
      const judged = override?.judge(decision) ?? decision.outcome;
      if (judged === 'allowed' && isPassed(decision)) return null;
      const why =
        judged === 'refused'
          ? 'the gate refused the canary'
          : `the gate could not decide within ${timeout}`;
      return { outcome, why, code: exitCodeOf(decision) };
    } catch (error) {
      // Whatever went wrong, a canary must not stay unwatched.
      const why = error instanceof Error ? error.message : String(error);
      return this.#findInterruption() ?? { outcome, why, code: EXIT.unreachable };
    }
  }

  async #watch(
    stage: string,
    how: Pick<Watch, 'isGathering' | 'override'> & Partial<WatchTimes>,
  ): Promise<GateDecision> {
    const { terminal } = this.#context;
    const { service, version } = this.#plan.release;
    const watch = {
      ...this.#plan.times,
      ...how,
      api: this.#api,
      terminal,
      signal: this.#interruption.signal,
    };
    const decision = await watchGate({ service, version, stage }, watch);
    terminal.say(describeOutcome(decision, terminal.paintStderr));
    return decision;
  }

  async #step(name: 'canary' | 'promote'): Promise<Setback | null> {
    if (this.#interruption.signal.aborted) return this.#findInterruption();
    const line = this.#plan.steps[name];
    this.#say(`$ ${line}`);
    const code = await runInShell(line, this.#context.terminal);
    if (code === 0) return null;
    const why = `the --${name} command exited with ${code}`;
    return this.#findInterruption() ?? { outcome: 'failed', why, code: EXIT.failed };
  }

  #findInterruption(): Setback | null {
    if (!this.#interruption.signal.aborted) return null;
    const signal = this.#interruption.signal.reason as NodeJS.Signals;
    return { outcome: 'rolled_back', why: `interrupted by ${signal}`, code: exitCodeAfter(signal) };
  }

  async #rollBack(setback: Setback): Promise<End> {
    const { terminal } = this.#context;
    const { rollback } = this.#plan.steps;
    this.#say(`Rolling back: ${setback.why}.`);
    this.#say(`$ ${rollback}`);
    const code = await (this.#interruption.signal.aborted
      ? runAfterSignal(rollback, terminal)
      : runInShell(rollback, terminal, { isShielded: true }));
    if (code === 0) return setback;
    this.#say(
      `The rollback exited with ${code}, so the new version may still be serving. Run it again: ${rollback}`,
    );
    return { outcome: 'failed', code: EXIT.rollbackFailed };
  }

  async #finish(id: string, { outcome }: End, startedAt: number): Promise<void> {
    const { service, version } = this.#plan.release;
    this.#say(
      `${service} ${version} ${ENDS[outcome]} after ${formatDuration(Math.ceil((performance.now() - startedAt) / 1_000) * 1_000)}.`,
    );
    try {
      const body = { outcome, decision: this.#canaryDecision };
      await this.#api.post(
        route('/v1/deployments/{id}/finish', { id }),
        DeploymentResource,
        body,
        limitWait(),
      );
    } catch (error) {
      if (!isTrustMonitorError(error)) throw error;
      this.#say(`The outcome was not recorded: ${error.message}`);
      this.#say(
        `Record it with: ${this.#context.settings.commandName} deployments finish ${id} --outcome ${outcome}`,
      );
    }
  }

  #say(text: string): void {
    this.#context.terminal.say(printable(text));
  }
}
