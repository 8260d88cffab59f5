/**
 * Who was in the key ring, as witnesses keep it. Where the later versions themselves cannot be
 * taken back (`recover-rings.ts`), this is the only trace of joins and revocations. It is sealed: a witness can withhold
 * it or give back an older one, but cannot have anybody revoked.
 */
import type { TrustedKeyRing } from '@trustmonitor/evidence';
import {
  Slug,
  Strict,
  isTrustMonitorError,
  parserOf,
  type LogGapResource,
} from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import type { Enrolment } from '../../../fleet/enrolment/enrolment.ts';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import { SYSTEM } from '../../../platform/store/audit.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';

/** No monitor has this name. */
const OWNER = '(log)';
const NAME = 'members';
/** The newest of each, which keeps it within `MAX_SEALED_MEMBERS`. */
const MAX_AGENTS = 500;
const MAX_REVOKED = 2_000;

const Members = Strict({
  agents: Type.Array(Strict({ agent: Slug, region: Slug, key: Type.String() })),
  revoked: Type.Array(Type.String()),
});
type Members = Static<typeof Members>;
const parser = parserOf(Members, 'message.malformed');

export interface MembersDeps extends TaskDeps {
  readonly keyRings: Pick<KeyRings, 'current'>;
  readonly secretBox: SecretBox;
  readonly enrolment: Pick<Enrolment, 'revoke'>;
}

/** 96 bits of its id. */
const shortId = ({ kid }: { readonly kid: string }): string => kid.slice(0, 16);

export function sealMembers(box: SecretBox, ring: TrustedKeyRing): string {
  const agents = ring
    .trustedKeysOf('agent-vote')
    .map((key) => ({ agent: key.agent, region: key.region, key: shortId(key) }))
    .filter(({ agent, region }) => agent !== null && region !== null);
  const revoked = ring.document.keys.filter((key) => !ring.isTrusted(key)).map(shortId);
  const members = { agents: agents.slice(-MAX_AGENTS), revoked: revoked.slice(-MAX_REVOKED) };
  return box.seal(OWNER, NAME, JSON.stringify(members));
}

function openMembers(box: SecretBox, sealed: string | null): Members[] {
  try {
    return sealed === null ? [] : [parser.parseJson(box.open(OWNER, NAME, sealed))];
  } catch (error) {
    if (isTrustMonitorError(error)) return [];
    throw error;
  }
}

/** Revokes the agents that were revoked after the backup, and returns what is left to the operator. */
export async function recallMembers(
  sealed: readonly (string | null)[],
  deps: MembersDeps,
): Promise<Pick<LogGapResource, 'unknownAgents' | 'revokedKeys'>> {
  const { keyRings, secretBox } = deps;
  const recalled = sealed.flatMap((one) => openMembers(secretBox, one));
  const revoked = new Set(recalled.flatMap((members) => members.revoked));
  const wronglyTrusted = ({ document }: TrustedKeyRing) =>
    document.keys.filter(
      (key) => revoked.has(shortId(key)) && keyRings.current.ring.isTrusted(key),
    );
  for (const { role, agent } of wronglyTrusted(keyRings.current.ring)) {
    if (role === 'agent-vote' && agent !== null) await revokeAgain(agent, deps);
  }
  const { ring } = keyRings.current;
  const known = new Set(ring.document.keys.map(shortId));
  const unknown = recalled
    .flatMap(({ agents }) => agents)
    .filter(({ agent, key }) => !known.has(key) && !revoked.has(key) && !ring.hasAgent(agent));
  return {
    unknownAgents: [
      ...new Map(unknown.map(({ agent, region }) => [agent, { agent, region }])).values(),
    ],
    revokedKeys: wronglyTrusted(ring).map(({ kid }) => kid),
  };
}

async function revokeAgain(agent: string, { enrolment, log }: MembersDeps): Promise<void> {
  try {
    await enrolment.revoke(agent, SYSTEM);
    log.warn({ agent }, 'an agent that was revoked after the backup is revoked again');
  } catch (error) {
    // Another witness's answer came first.
    if (isTrustMonitorError(error, 'not_found')) return;
    log.error({ err: error, agent }, 'an agent was revoked after the backup: revoke it again');
  }
}
