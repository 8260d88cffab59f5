/**
 * `addresses: any`: takes the addresses of a name in turn, as `address-book.ts` says.
 *
 * A trial that passes is the check, so a healthy site gets no further request. After any other, the check runs at its
 * usual address. That is the vote, and a warning and a finding name the address that failed.
 */
import { isIP } from 'node:net';
import {
  ADDRESS_FINDING,
  checkKindOf,
  describeStepFailure,
  type CheckDefinition,
  type Failure,
  type Finding,
} from '@trustmonitor/protocol';
import { excerpt } from '../failure.ts';
import { isLocalhost } from '../net/host-name.ts';
import { MAX_ADDRESSES } from '../net/resolve.ts';
import type { AddressChoice, AddressTurns, Attempt, ProbeContext, RunOne } from '../probe.ts';
import { MAX_WARNING_CHARS, MAX_WARNINGS } from '../run.ts';
import type { AddressBook, Trial } from '../address-book.ts';

/** Of the timeout, for an address that is not trusted. It has such a trial only if checks take half of that. */
const PATIENCE = 1 / 2;
const CUT_SHORT: ReadonlySet<string | undefined> = new Set(['job_late', 'job_expired']);

/** Whether the check connects to an address of its target that it chooses itself. */
export const choosesAddress = (check: CheckDefinition): boolean =>
  checkKindOf(check).uses.includes('addresses') &&
  check.expect !== 'down' &&
  !('http' in check && check.http.proxy !== undefined);

export async function checkInTurn(
  check: CheckDefinition,
  context: ProbeContext,
  turns: AddressTurns,
  runOne: RunOne,
): Promise<Attempt[]> {
  const [{ book, isRoutine }, beganAt] = [turns, performance.now()];
  const trial = book.beginCheck(isRoutine && context.deadlineAt - beganAt >= check.timeoutMs);
  const visit = (of: Trial | null): Promise<Visit> => {
    const deadlineAt =
      of?.isTrusted === false ? beganAt + check.timeoutMs * PATIENCE : context.deadlineAt;
    return new Visit(book, of).run(check, Object.assign({}, context, { deadlineAt }), runOne);
  };
  const first = await visit(trial);
  if (trial === null) return first.vote(check, turns);
  const hasPassed = first.last.outcome === 'up';
  book.endTrial(hasPassed);
  const hasTime = performance.now() - beganAt < check.timeoutMs && !context.signal.aborted;
  if (isFine(first.last, check) || !first.isRepeatable || !hasTime) {
    if (first.last.outcome === 'abstain') book.noteDoubt(trial.address);
    return notePassedTrial(first.vote(check, turns), first, trial);
  }
  const failure = findFailure(first, trial, performance.now() - beganAt);
  if (hasPassed) first.learn(turns);
  else if (failure === null) book.noteDoubt(trial.address);
  else book.noteFailure(trial.address);
  const usual = await visit(null);
  const attempts = usual.vote(check, turns);
  if (CUT_SHORT.has(usual.last.failure?.class) && first.last.outcome !== 'abstain')
    return first.attempts;
  const works = usual.addressOf(trial.host);
  if (failure === null || usual.last.outcome !== 'up' || works === undefined) return attempts;
  if (works === trial.address) return attempts;
  const isWayShown = isIP(works) === isIP(trial.address) || hasAnswered(first.last);
  if (isWayShown || (await turns.isWayOpen(trial.address, failure, beganAt)))
    return noteFailedTrial(attempts, first, trial, { failure, works });
  book.noteDoubt(trial.address);
  return attempts;
}

/** One run of the check, with its retries. */
class Visit implements AddressChoice {
  attempts: Attempt[] = [];
  isRepeatable = true;
  readonly #book: AddressBook;
  readonly #trial: Trial | null;
  /** By each host that has several addresses. `used` has won the race of `order`, or was tried last. */
  readonly hosts = new Map<string, { all: string[]; order: string[]; used?: string }>();

  constructor(book: AddressBook, trial: Trial | null) {
    this.#book = book;
    this.#trial = trial;
  }

  get last(): Attempt {
    const last = this.attempts.at(-1);
    if (last === undefined) throw new RangeError('a check has at least one attempt');
    return last;
  }

  addressOf = (host: string): string | undefined => this.hosts.get(host)?.used;

  async run(check: CheckDefinition, context: ProbeContext, runOne: RunOne): Promise<this> {
    const forbidRetry = (): void => {
      this.isRepeatable = false;
      context.forbidRetry?.();
    };
    this.attempts = await runOne(check, Object.assign({}, context, { choice: this, forbidRetry }));
    for (const { order } of this.hosts.values()) this.#release(order);
    return this;
  }

  /** A retry stays with its address, so that a check fails or passes at one server. */
  order(host: string, addresses: readonly string[]): readonly string[] {
    // Many servers listen on only one of the loopback addresses.
    if (addresses.length < 2 || isLocalhost(host)) return addresses;
    const before = this.hosts.get(host);
    if (before !== undefined) this.#release(before.order);
    const all = this.#book.rank(host, addresses);
    const trial = this.#trial;
    const chosen = all.filter((one) => one === trial?.address);
    const isAlone = chosen.length > 0 && trial?.isTrusted === false;
    const order = isAlone ? chosen : [...new Set([...chosen, ...all])];
    this.#book.busy.push(...order.slice(0, 1));
    this.hosts.set(host, { all, order });
    return order;
  }

  tries(address: string): void {
    for (const host of this.hosts.values()) if (host.order.includes(address)) host.used = address;
  }

  #release([first]: readonly string[]): void {
    const { busy } = this.#book;
    busy.splice(busy.indexOf(first ?? ''), 1);
  }

  /** Returns the attempts, which are the check's. */
  vote(check: CheckDefinition, turns: AddressTurns): Attempt[] {
    const { last, isRepeatable } = this;
    const isQuick = last.durationMs <= (check.timeoutMs * PATIENCE) / 2;
    this.#book.last = isFine(last, check) ? { isQuick, isRepeatable } : null;
    this.learn(turns);
    return this.attempts;
  }

  learn({ isCrowded }: AddressTurns): void {
    const [book, { outcome, response, failure }] = [this.#book, this.last];
    if (outcome === 'abstain' || failure?.class.startsWith('dns_') === true) return;
    // A host often redirects to another at the same addresses.
    for (const [used, order] of new Map(this.hosts.values().map((one) => [one.used, one.order]))) {
      if (used === undefined) continue;
      for (const loser of order.slice(0, order.indexOf(used))) book.noteLostRace(loser);
      if (outcome === 'up' || used !== response?.address) book.notePass(used);
      else if (isCrowded && response.status === 503) book.noteRefusal(used);
      else if (failure?.class.startsWith('connect_') !== true) book.noteFailure(used);
    }
  }
}

const isFine = ({ outcome, durationMs }: Attempt, check: CheckDefinition): boolean =>
  outcome === 'up' && durationMs <= (check.degradedAfterMs ?? Infinity);

const hasAnswered = ({ response }: Attempt): boolean =>
  (response?.status ?? response?.tlsVersion ?? null) !== null;

/** Null unless the trial ended at its address, and that is to blame. */
function findFailure({ last }: Visit, { address }: Trial, waitedMs: number): Failure | null {
  if (last.response?.address !== address) return null;
  if (last.failure?.class !== 'job_late') return last.outcome === 'down' ? last.failure : null;
  const name = last.phases.connectUs === null ? 'connect_timeout' : 'read_timeout';
  return { class: name, attribution: 'target', detail: `no answer in ${Math.round(waitedMs)} ms` };
}

/** A result has only the address at which it ended, which is another one after a redirect. */
function notePassedTrial(attempts: Attempt[], visit: Visit, trial: Trial): Attempt[] {
  const { last } = visit;
  const { host, address } = trial;
  const isHidden = visit.addressOf(host) === address && last.response?.address !== address;
  if (last.outcome !== 'up' || !isHidden) return attempts;
  const finding = describeTrial(visit, trial, `${address} answered for ${host}`, {});
  return attempts.with(-1, { ...last, findings: [...(last.findings ?? []), finding] });
}

function noteFailedTrial(
  attempts: Attempt[],
  visit: Visit,
  trial: Trial,
  { failure, works }: { readonly failure: Failure; readonly works: string },
): Attempt[] {
  const reason = excerpt(describeStepFailure(failure, visit.last.response?.status ?? null), 180);
  const detail = excerpt(`${trial.address}: ${reason}; ${works} answered`, MAX_WARNING_CHARS);
  const finding = describeTrial(visit, trial, detail, { failure: [reason], works: [works] });
  return attempts.map((one, i) =>
    i < attempts.length - 1
      ? one
      : {
          ...one,
          warnings: [{ code: 'address_failed', detail }, ...one.warnings].slice(0, MAX_WARNINGS),
          findings: [...(one.findings ?? []), finding],
        },
  );
}

function describeTrial(
  { hosts }: Visit,
  { host, address }: Trial,
  detail: string,
  values: Finding['values'],
): Finding {
  const offered = hosts.get(host)?.all.slice(0, MAX_ADDRESSES) ?? [];
  return {
    code: ADDRESS_FINDING,
    detail,
    values: { host: [host], address: [address], offered, ...values },
  };
}
