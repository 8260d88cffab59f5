/** Reads the votes of late rounds, as far as a verifier would accept them. */
import { isCutShort, isCutShortInV1, isFresh, type TrustedKeyRing } from '@trustmonitor/evidence';
import { parseTimestamp, type Batch, type Envelope, type Result } from '@trustmonitor/protocol';
import { findUnvouched } from '../../core/agents/unvouched.ts';
import { readVote } from '../../core/votes/read-vote.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import { selectBatches } from '../../platform/store/batches.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectUndecided } from '../../platform/store/rounds/index.ts';
import type { GapRound } from './gap.ts';

export class LateVotes {
  readonly #db: Queryable;
  readonly #ring: TrustedKeyRing;
  /** By batch; NaN if its key is not trusted any more. Many monitors share a batch. */
  readonly #sealedAtMs = new Map<string, number>();

  constructor(db: Queryable, ring: TrustedKeyRing) {
    this.#db = db;
    this.#ring = ring;
  }

  /** Gives each round its votes, one for each region, and closes it with the last of them. */
  async addTo(rounds: readonly GapRound[]): Promise<GapRound[]> {
    const rows = await selectUndecided(
      this.#db,
      rounds.map(({ id }) => id),
    );
    await this.#readBatches(rows.map(({ batch }) => batch));
    const byRound = Map.groupBy(rows, ({ result }) => result.round);
    return mapInSlices(rounds, (round) => {
      const { id, members, openedAtMs, rule } = round;
      const valid = (byRound.get(id) ?? [])
        .flatMap(({ result, batch }) => (this.#isVote(result, batch, round) ? result : []))
        .toSorted((a, b) => this.#rank(b) - this.#rank(a));
      const results = members.flatMap(
        ({ region }) => valid.find((one) => one.region === region) ?? [],
      );
      const { check } = rule.definition;
      const tookMs = Math.min(
        check.timeoutMs,
        Math.max(1, ...results.map(({ durationMs }) => durationMs)),
      );
      const votes = results.map((result) => ({
        ...readVote(result, check),
        attempt: result.attempt,
      }));
      return { ...round, votes, closedAtMs: openedAtMs + tookMs };
    });
  }

  #isVote(result: Result, batch: string, { rule, openedAtMs }: GapRound): boolean {
    const { id, check } = rule.definition;
    if (result.monitor !== id || result.check !== rule.checkDigest) return false;
    if (isCutShort(result, check) || isCutShortInV1(result, check)) return false;
    const timesMs = [parseTimestamp(result.startedAt), this.#sealedAtMs.get(batch) ?? Number.NaN];
    return timesMs.every((atMs) =>
      isFresh(atMs, openedAtMs, openedAtMs + Math.min(check.timeoutMs, result.durationMs)),
    );
  }

  /** As in an audit. Two agents of a region repeat the same job if it moved while one was already cut off. */
  #rank({ outcome, agent }: Result): number {
    return outcome === 'abstain' ? 0 : 2 - Number(findUnvouched(this.#ring).agents.has(agent));
  }

  async #readBatches(digests: readonly string[]): Promise<void> {
    const unread = [...new Set(digests)].filter((digest) => !this.#sealedAtMs.has(digest));
    if (unread.length === 0) return;
    for (const [digest, row] of await selectBatches(this.#db, unread)) {
      const { payload, signatures } = JSON.parse(row.envelope) as Envelope;
      const { sealedAt } = JSON.parse(Buffer.from(payload, 'base64').toString()) as Batch;
      const key = this.#ring.key(signatures[0]?.keyid ?? '');
      const isTrusted = key !== undefined && this.#ring.isTrusted(key);
      this.#sealedAtMs.set(digest, isTrusted ? parseTimestamp(sealedAt) : Number.NaN);
    }
  }
}
