/**
 * What an agent has learnt of the addresses of one monitor's names, and which of them a check uses.
 *
 * A check goes to the lowest address that does not fail, so all agents and the pacer mean the same server. Every third
 * check is a trial of another address, in turn, or every second if they are far apart. An address is:
 *
 *     trusted   it has passed, or is new in a family that has; checks may go there
 *     failing   its last try failed; checks go there only if all fail, and first to the one that has failed least often
 *     unproven  this agent may lack its family; only trials go there, unless nothing else connects
 */
import { isIP } from 'node:net';
import { SURE_FAILURES } from '@trustmonitor/protocol';

/** Checks between two trials. One is enough after that long, as when regions take turns. */
const REST = { checks: 2, ms: 120_000 };
/** A trial that does not pass costs a request or time, so the next waits for that many checks, or for that long. */
const LONG_REST = { checks: 9, ms: 300_000 };
/** By default, a warning also needs a failure this long after the first. Extra rounds bring the four within seconds. */
const SURE_MS = 60_000;
const FORGET_AFTER_CHECKS = 10;

interface Entry {
  readonly host: string;
  failures: number;
  /** Of the first and the last of them. */
  failedAtMs: { readonly first: number; readonly last: number };
  /** Its only failure is a lost race. That has no finding, so it does not count towards a warning. */
  isUnreported: boolean;
  /** Its last trial may have failed because of this agent. */
  isInDoubt: boolean;
  /** Its last answer may have been that of a rate limit. */
  hasRefused: boolean;
  /** Numbers of checks. */
  triedIn: number;
  offeredIn: number;
}

export interface Trial {
  readonly host: string;
  readonly address: string;
  readonly isTrusted: boolean;
}

export class AddressBook {
  readonly #entries = new Map<string, Entry>();
  readonly #provenFamilies = new Set<number>();
  /** The first choices of checks that are under way. One that hangs is confirmed before it ends, and elsewhere. */
  readonly busy: string[] = [];
  #check = 0;
  #lastTrial = { check: -REST.checks, atMs: 0, hasPassed: true };
  /** Of the last check. Null unless it was up, and not slow. */
  last: { readonly isQuick: boolean; readonly isRepeatable: boolean } | null = null;

  /** Call once for each check. */
  beginCheck(mayBeTrial: boolean): Trial | null {
    const trial = mayBeTrial ? this.#chooseTrial() : null;
    this.#check += 1;
    for (const [address, { offeredIn }] of this.#entries)
      if (this.#check - offeredIn > FORGET_AFTER_CHECKS) this.#entries.delete(address);
    return trial;
  }

  /** Notes the addresses of a host, and returns them with the best first. */
  rank(host: string, addresses: readonly string[]): string[] {
    const ranked = addresses.map((address) => {
      const entry = this.#entries.getOrInsertComputed(address, () => createEntry(host));
      entry.offeredIn = this.#check;
      const { failures, triedIn } = entry;
      const ranks = [
        Number(this.#isUnproven(address, entry)),
        failures,
        Number(this.busy.includes(address)),
        failures > 0 ? triedIn : 0,
        isIP(address),
      ];
      return { address, ranks };
    });
    return ranked.toSorted(byRanks).map(({ address }) => address);
  }

  notePass(address: string): void {
    this.#provenFamilies.add(isIP(address));
    this.#update(address, {
      failures: 0,
      isUnreported: false,
      isInDoubt: false,
      hasRefused: false,
    });
  }

  noteFailure(address: string): void {
    const entry = this.#entries.get(address);
    if (entry === undefined) return;
    const failures = entry.isUnreported ? 1 : Math.min(entry.failures + 1, SURE_FAILURES);
    const now = performance.now();
    const failedAtMs = { first: failures === 1 ? now : entry.failedAtMs.first, last: now };
    this.#update(address, { failures, failedAtMs, isUnreported: false, isInDoubt: false });
  }

  /** Another address connected in its place. */
  noteLostRace(address: string): void {
    if (this.#entries.get(address)?.failures === 0)
      this.#update(address, { failures: 1, isUnreported: true, isInDoubt: false });
  }

  /** The pacer repeats such a check, and learns of a limit only if the same address then passes. */
  noteRefusal(address: string): void {
    if (this.#entries.get(address)?.hasRefused === true) this.noteFailure(address);
    else this.#update(address, { hasRefused: true });
  }

  /** The other addresses of an unproven family would fare no better, so they lose their turn too. */
  noteDoubt(address: string): void {
    const family = isIP(address);
    this.#update(address, { isInDoubt: true });
    if (this.#provenFamilies.has(family)) return;
    for (const other of this.#entries.keys()) if (isIP(other) === family) this.#update(other, {});
  }

  endTrial(hasPassed: boolean): void {
    this.#lastTrial = { check: this.#check, atMs: performance.now(), hasPassed };
  }

  #update(address: string, changes: Partial<Entry>): void {
    const entry = this.#entries.get(address);
    if (entry !== undefined) Object.assign(entry, changes, { triedIn: this.#check });
  }

  #isUnproven(address: string, { isInDoubt }: Entry): boolean {
    return isInDoubt || (isIP(address) === 6 && !this.#provenFamilies.has(6));
  }

  #chooseTrial(): Trial | null {
    const { last } = this;
    if (last === null || this.#entries.size === 0) return null;
    const isRested = this.#isRested();
    const due = [...this.#entries]
      .filter(([, { offeredIn }]) => offeredIn === this.#check)
      .map(([address, entry]) => {
        const { host, failures, isInDoubt, triedIn } = entry;
        const isTrusted = failures === 0 && !this.#isUnproven(address, entry);
        const isSuspect = last.isRepeatable && !isInDoubt && wantsProof(entry);
        const isDue = isSuspect || (isRested && triedIn < this.#check);
        return { host, address, isTrusted, isDue, ranks: [Number(!isSuspect), triedIn] };
      })
      .filter(({ isDue, isTrusted }) => isDue && (isTrusted || last.isQuick));
    return due.toSorted(byRanks)[0] ?? null;
  }

  #isRested(): boolean {
    const { check, atMs, hasPassed } = this.#lastTrial;
    const checks = this.#check - check;
    const ms = performance.now() - atMs;
    if (hasPassed) return checks >= REST.checks || (checks > 0 && ms >= REST.ms);
    return checks >= LONG_REST.checks || (checks >= REST.checks && ms >= LONG_REST.ms);
  }
}

/** Whether it has failed, and another failure now would bring its warning nearer. */
function wantsProof({ failures, failedAtMs: { first, last } }: Entry): boolean {
  if (failures < SURE_FAILURES) return failures > 0;
  return last < first + SURE_MS && performance.now() >= first + SURE_MS;
}

const createEntry = (host: string): Entry => ({
  host,
  failures: 0,
  failedAtMs: { first: 0, last: 0 },
  isUnreported: false,
  isInDoubt: false,
  hasRefused: false,
  triedIn: 0,
  offeredIn: 0,
});

interface Ranked {
  readonly address: string;
  readonly ranks: readonly number[];
}

const byRanks = (a: Ranked, b: Ranked): number =>
  a.ranks.map((rank, i) => rank - (b.ranks[i] ?? 0)).find((difference) => difference !== 0) ??
  (a.address < b.address ? -1 : 1);
