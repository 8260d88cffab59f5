/** Alerts when a source falls silent or its alerts reach nobody, and resolves the alerts that are no longer repeated. */
import { isWorse } from '@trustmonitor/alerting';
import { HOUR_MS, formatSpan, formatTimestamp, parseDuration } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { storeSteps, type InboundStep } from '../warnings/inbound.ts';
import { selectInboundOf, selectOpenInbound } from '../warnings/warnings-table.ts';
import type { Signal } from './formats/format.ts';
import { FORMATS } from './formats/index.ts';
import { applySignals, nameSubject, resolve } from './life.ts';
import {
  LOSING_KEY,
  SILENT_KEY,
  TEST_KEY,
  TEST_MS,
  UNREACHED_KEY,
  UNREADABLE_KEY,
  describeUnreached,
  reportSilence,
  reportUnreached,
} from './own-alerts.ts';
import {
  hasSources,
  lockSource,
  markReported,
  selectSources,
  updateProblem,
  type StoredSource,
} from './sources-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

/** A longer pause between runs means that we were away, which is not the sender's fault. */
const GAP_MS = 30_000;
/** After that, senders get this long to retry. */
const GRACE_MS = 300_000;
/** Longer than Alertmanager's default `repeat_interval`, so that one cause pages once. */
const LOSING_MS = 5 * HOUR_MS;

export class SourceWatch extends BackgroundJob<TaskDeps & { readonly apiUrl: string }> {
  protected readonly plan = { name: 'watch-sources', everyMs: 5_000 };
  #ranAtMs = 0;
  #listeningSinceMs = 0;

  async run(): Promise<void> {
    const { database, clock } = this.deps;
    const sources = (await hasSources(database)) ? await selectSources(database) : [];
    if (clock() - this.#ranAtMs > GAP_MS) this.#listeningSinceMs = clock();
    for (const source of sources) {
      const { signals, steps } = await this.#findDue(database, source);
      const isReported = source.unreached.every((one) => one.isReported);
      if (signals.length + steps.length === 0 && isReported) continue;
      await database.transaction((tx) => this.#settle(tx, source.definition.id));
    }
    this.#ranAtMs = clock();
  }

  /** Asks again under the lock, since a request may have arrived. */
  async #settle(tx: Queryable, id: string): Promise<void> {
    const source = await lockSource(tx, { id });
    if (source === null) return;
    const { signals, steps } = await this.#findDue(tx, source);
    const context = { atMs: this.deps.clock(), apiUrl: this.deps.apiUrl };
    await storeSteps(tx, steps, context);
    await applySignals(tx, source.definition, signals, context);
    const first = source.unreached.find(({ isReported }) => !isReported);
    if (first === undefined) return;
    const detail = describeUnreached(first);
    await updateProblem(tx, id, { at: formatTimestamp(context.atMs), detail });
    // If an urgent alert reaches nobody, no alert does.
    if (isWorse('error', first.severity)) {
      await applySignals(
        tx,
        source.definition,
        [reportUnreached(source.definition, first)],
        context,
      );
    }
    // Last, because the router waits for this row.
    await markReported(tx, id, first.severity);
  }

  async #findDue(db: Queryable, source: StoredSource) {
    const { definition } = source;
    const atMs = this.deps.clock();
    const own = [SILENT_KEY, TEST_KEY, UNREACHED_KEY, LOSING_KEY, UNREADABLE_KEY].map((key) =>
      nameSubject(definition, key),
    );
    const open = await selectOpenInbound(db, own);
    const [silent, test, unreached, ...losses] = own.map((subject) => open.get(subject));
    const expired = await this.#findExpired(db, source, atMs);
    const steps = expired.filter(({ warning }) => !own.includes(warning.subject));
    if (silent && definition.expectWithin === undefined) {
      steps.push(resolve(silent, 'it is no longer expected regularly', atMs));
    }
    for (const losing of losses) {
      if (losing && atMs - losing.inbound.firedAtMs > LOSING_MS) {
        steps.push(resolve(losing, `none was lost for ${formatSpan(LOSING_MS)}`, atMs));
      }
    }
    if (unreached && atMs - unreached.inbound.firedAtMs > LOSING_MS) {
      steps.push(resolve(unreached, 'further ones are only counted', atMs));
    }
    if (test && atMs - test.inbound.firedAtMs > TEST_MS) {
      steps.push(resolve(test, 'the test is over', atMs));
    }
    return { steps, signals: silent ? [] : this.#findSilence(source, atMs) };
  }

  #findSilence(source: StoredSource, atMs: number): Signal[] {
    const { definition, firedAt, expectedSince } = source;
    if (definition.expectWithin === undefined) return [];
    const withinMs = parseDuration(definition.expectWithin);
    const sinceMs = Math.max(expectedSince.getTime(), firedAt?.getTime() ?? 0);
    const isSilent = atMs - sinceMs > withinMs && this.#hasListened(withinMs, atMs);
    return isSilent ? [reportSilence(source, withinMs)] : [];
  }

  async #findExpired(
    db: Queryable,
    { definition }: StoredSource,
    atMs: number,
  ): Promise<InboundStep[]> {
    const { resolveAfter = FORMATS[definition.type].resolveAfter } = definition;
    if (resolveAfter === undefined) return [];
    const afterMs = parseDuration(resolveAfter);
    if (!this.#hasListened(afterMs, atMs)) return [];
    const stale = await selectInboundOf(db, definition.id, atMs - afterMs);
    return stale.map((one) => resolve(one, `not repeated for ${formatSpan(afterMs)}`, atMs));
  }

  #hasListened(periodMs: number, atMs: number): boolean {
    return atMs - this.#listeningSinceMs >= Math.min(periodMs, GRACE_MS);
  }
}
