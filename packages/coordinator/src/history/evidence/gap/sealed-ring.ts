/** What witnesses keep of a version of the key ring. It is sealed, since nothing else signs the broker keys in it. */
import type { TrustedKeyRing } from '@trustmonitor/evidence';
import {
  Envelope,
  MAX_SEALED_RING,
  Nullable,
  RootKey,
  Slug,
  Strict,
  isTrustMonitorError,
  parserOf,
  type SealedRing,
} from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import {
  selectEnrolledNkey,
  selectWaitingWitnessKey,
} from '../../../core/agents/enrolment-table.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import type { Queryable } from '../../../platform/store/database.ts';

/** No monitor has this name. */
const OWNER = '(log)';

const RingCopy = Strict({
  envelope: Envelope,
  /** That the witnesses before it have cosigned it. They may be gone by the time of a restore. */
  proof: Nullable(Type.String()),
  /** The agents that joined with this version. */
  joined: Type.Array(Strict({ agent: Slug, nkey: Type.String(), witnessKey: Nullable(RootKey) })),
});
export type RingCopy = Static<typeof RingCopy>;
const parser = parserOf(RingCopy, 'message.malformed');

export async function sealRing(
  db: Queryable,
  box: SecretBox,
  ring: TrustedKeyRing,
  signed: Omit<RingCopy, 'joined'>,
): Promise<SealedRing> {
  const { version, digest, previous } = ring;
  const joined: RingCopy['joined'] = [];
  for (const { agent, kid } of ring.trustedKeysOf('agent-vote')) {
    if (agent === null || previous?.key(kid) !== undefined) continue;
    const nkey = await selectEnrolledNkey(db, agent);
    if (nkey === null) continue;
    joined.push({ agent, nkey, witnessKey: await selectWaitingWitnessKey(db, agent) });
  }
  const sealed = box.seal(OWNER, `ring ${version}`, JSON.stringify({ ...signed, joined }));
  return { version, digest, sealed: sealed.length <= MAX_SEALED_RING ? sealed : null };
}

/** Null if it is damaged or was not kept. */
export function openRing(box: SecretBox, version: number, sealed: string | null): RingCopy | null {
  try {
    return sealed === null ? null : parser.parseJson(box.open(OWNER, `ring ${version}`, sealed));
  } catch (error) {
    if (isTrustMonitorError(error)) return null;
    throw error;
  }
}
