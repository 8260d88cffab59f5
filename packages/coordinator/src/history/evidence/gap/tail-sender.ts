/**
 * Hands witnesses the incident records that they cosigned, the key rings and their members. Those that
 * refuse are asked for the last two, and shown a declared gap.
 */
import { sendTailRequest } from '@trustmonitor/bus';
import {
  encodeBase64,
  parseCheckpoint,
  parseNote,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { TAIL_PAGE, type GapCrossing } from '@trustmonitor/protocol';
import type { AgentRoster } from '../../../core/agents/roster.ts';
import { selectCheckpointPage, selectCosignedPlaces } from '../../../platform/store/checkpoints.ts';
import { consistencyPath, placesOf } from '../log/proofs.ts';
import type { Witness } from '../log/witnesses.ts';
import { askForPage } from './ask-witness.ts';
import { selectNoteCosignedBy, selectRecordsBetween } from '../log/gap-table.ts';
import { recallMembers, sealMembers, type MembersDeps } from './members.ts';
import { recoverRings, type FailedCommitDeps } from './recover-rings.ts';
import { RingSender } from './ring-sender.ts';
import { sealRecord } from './sealed-record.ts';
import { splitCrossing } from './split-crossing.ts';

/** For one checkpoint. A witness keeps no more than this in all. */
const MAX_HANDED = 1_000;
const SHOW_EVERY_MS = 10_000;

export interface TailDeps extends FailedCommitDeps, Pick<MembersDeps, 'enrolment'> {
  readonly roster: Pick<AgentRoster, 'isCurrent' | 'isOutdated' | 'isAlive'>;
}

const sizeOf = (note: string): number => parseCheckpoint(parseNote(note).text).size;

export class TailSender {
  readonly #deps: TailDeps;
  readonly #rings: RingSender;
  readonly #shownAtMs = new Map<string, number>();
  /** The version of the key ring whose members each witness was given. */
  readonly #handed = new Map<string, number>();
  /** Witnesses that were asked for the members, and have answered or may yet. */
  readonly #asked = new Set<string>();

  constructor(deps: TailDeps) {
    this.#deps = deps;
    this.#rings = new RingSender(deps);
  }

  /** Call when the leaves from `from` up to `to` have been cosigned. */
  async handOver(witnesses: readonly Witness[], from: number, to: number): Promise<void> {
    const { bus, database, roster, secretBox } = this.#deps;
    const able = witnesses.filter(({ agent }) => roster.isCurrent(agent));
    if (able.length === 0) return;
    this.#handMembers(able);
    this.#rings.handTo(able.map(({ agent }) => agent).filter((agent) => roster.isAlive(agent)));
    const logged = await selectRecordsBetween(database, { from, to, limit: MAX_HANDED });
    for (let at = 0; at < logged.length; at += TAIL_PAGE) {
      const records = logged.slice(at, at + TAIL_PAGE).map(({ index, digest, envelope }) => ({
        index,
        digest,
        sealed: sealRecord(secretBox, digest, envelope),
      }));
      for (const { agent } of able) sendTailRequest(bus, agent, { v: 1, kind: 'keep', records });
    }
  }

  /** Call when the witness refuses the head `note`. */
  async noteRefusal(witness: Witness, note: string): Promise<void> {
    await Promise.all([this.#recallMembers(witness), this.#showGap(witness, note)]);
  }

  #handMembers(witnesses: readonly Witness[]): void {
    const { bus, keyRings, roster, secretBox } = this.#deps;
    const { ring } = keyRings.current;
    let sealed: string | undefined;
    for (const { agent } of witnesses) {
      if (!roster.isAlive(agent) || this.#handed.get(agent) === ring.version) continue;
      sealed ??= sealMembers(secretBox, ring);
      const isSent = sendTailRequest(bus, agent, { v: 1, kind: 'members', sealed });
      if (isSent) this.#handed.set(agent, ring.version);
    }
  }

  /** Does not wait for the root: until then, a revoked agent would vote and read secrets. */
  async #recallMembers({ agent }: Witness): Promise<void> {
    const { bus, roster } = this.#deps;
    if (this.#asked.has(agent) || !roster.isCurrent(agent)) return;
    this.#asked.add(agent);
    try {
      // Revoking an agent again would fork the key ring, so its versions come first.
      const isSilent = !(await recoverRings(agent, this.#deps));
      const page = isSilent ? null : await askForPage(bus, agent, 0);
      if (page === null) this.#asked.delete(agent);
      else await recallMembers([page.members], this.#deps);
    } catch (error) {
      this.#asked.delete(agent);
      throw error;
    }
  }

  /** Does nothing unless the root has declared a gap. */
  async #showGap(witness: Witness, note: string): Promise<void> {
    const { bus, keyRings, roster, clock } = this.#deps;
    const { agent } = witness;
    const ring = declaringRing(keyRings.ring);
    if (ring === null || !roster.isCurrent(agent)) return;
    const key = `${agent} ${ring.version}`;
    if (Math.abs(clock() - (this.#shownAtMs.get(key) ?? 0)) < SHOW_EVERY_MS) return;
    const crossing = await this.#crossing(witness, ring, note);
    if (crossing === null) return;
    this.#shownAtMs.set(key, clock());
    for (const request of splitCrossing(crossing, ring.signedVersions))
      sendTailRequest(bus, agent, request);
  }

  async #crossing(
    { key }: Witness,
    ring: TrustedKeyRing,
    head: string,
  ): Promise<GapCrossing | null> {
    const { database } = this.#deps;
    const keptSize = ring.document.gaps?.at(-1)?.kept.size ?? 0;
    const place = (await selectCosignedPlaces(database, [ring.digest])).get(ring.digest);
    const target = place?.checkpoint?.cosigned ?? head;
    const size = sizeOf(target);
    const [kept] = await selectCheckpointPage(database, keptSize + 1, 1);
    // One that joined after the backup has cosigned none of it.
    const own = await selectNoteCosignedBy(database, key.name, keptSize);
    const anchor = own ?? kept?.cosigned ?? (keptSize === 0 ? target : undefined);
    if (place === undefined || place.index >= size || anchor === undefined) return null;
    const proven = async (note: string) => {
      const proof = await consistencyPath(database, sizeOf(note), size);
      return { note, consistency: proof.map((hash) => encodeBase64(hash)) };
    };
    const digests = ring.versions.map(({ digest }) => digest);
    return {
      v: 1,
      kind: 'cross',
      target,
      places: await placesOf(database, digests, size),
      anchor: await proven(anchor),
      kept: kept?.size === keptSize ? await proven(kept.cosigned) : null,
    };
  }
}

/** The version that declares the newest gap; null without one. */
export function declaringRing(ring: TrustedKeyRing): TrustedKeyRing | null {
  const count = ring.document.gaps?.length ?? 0;
  if (count === 0) return null;
  return ring.versions.find(({ document }) => document.gaps?.length === count) ?? ring;
}
