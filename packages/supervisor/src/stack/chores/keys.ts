/** The chores that need the stack's private keys. */
import { OwnClock, writeCredential } from '@trustmonitor/agent';
import { brokerTrustOf, connectBus, issueCredential, publicNkey } from '@trustmonitor/bus';
import { formatVkey } from '@trustmonitor/evidence';
import {
  agentPermissions,
  coordinatorPermissions,
  isTrustMonitorError,
} from '@trustmonitor/protocol';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { Settings } from '@trustmonitor/cli-base/settings';
import { ensureBackupKey } from '../backup-key.ts';
import { enrolledAmong, ensureKeyRing } from '../key-ring.ts';
import { ensureKeys, type StackKeys } from '../keys.ts';
import { isDemoAgent } from '../demo-agents.ts';
import { ensureMember, ensureMembers, type Member } from '../members.ts';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { readStackTime } from '../time.ts';

/** Lasts until the coordinator is up and renews it. */
const FIRST_CREDENTIAL_MS = 3_600_000;
/** The coordinator's client name, which determines its inbox. */
const COORDINATOR_CLIENT = 'coordinator';
/** The connection timeout for an external broker. */
const ACCESS_LIMIT_MS = 3_000;

export function keyChores(settings: Settings, paths: StackPaths) {
  let loaded: Promise<StackKeys> | undefined;
  const keys = (): Promise<StackKeys> => (loaded ??= ensureKeys(paths, settings.network));
  return {
    /** Creates those that are missing. */
    async openKeys() {
      const { isNew, logKey, broker } = await keys();
      // The first backup reports a key that cannot be made or read.
      if (!existsSync(paths.backupKeyFile)) await ensureBackupKey(paths).catch(() => undefined);
      const trust = await brokerTrustOf(broker, settings.network);
      return { isNew, logVkey: formatVkey(logKey), trust };
    },
    ensureMember,
    ensureMembers,
    /**
     * `enrolled` leaves out revoked members, which the broker would refuse. While the demo ends, the file may lag behind
     * the database, so `enrolOwnAgent` signs instead.
     */
    async openKeyRing(members: readonly Member[], isEnding = false) {
      const named = isEnding ? [] : members;
      const { nowMs, settledMs } = await readStackTime(members, { paths, settings });
      const ring = await ensureKeyRing(paths, await keys(), named, nowMs, settledMs);
      const enrolled = await enrolledAmong(paths, await keys(), members);
      const own = isEnding ? members.filter((one) => !isDemoAgent(one)) : [];
      return { ...ring, enrolled: [...new Set([...own, ...enrolled])] };
    },
    issueFirstCredential: async (member: Member) => issueFirstCredential(member, await keys()),
    requireBrokerAccess: async (url: string) => requireAccess(url, await keys(), paths),
  };
}

async function issueFirstCredential(
  { agent, region, dataDirectory, identity }: Member,
  { broker }: StackKeys,
): Promise<void> {
  // The broker's clock is either the right time or the system's.
  const { now } = await OwnClock.open(dataDirectory);
  const credential = await issueCredential(broker.account, {
    nkey: identity.nkeyPublic,
    name: agent,
    ...agentPermissions(agent, region),
    expiresAtMs: Math.max(now(), Date.now()) + FIRST_CREDENTIAL_MS,
  });
  await writeCredential(dataDirectory, credential).catch((error: unknown) => {
    // A full disk must not end the start: the agent renews its earlier credential through the API.
    if (!isTrustMonitorError(error, 'data.unwritable')) throw error;
  });
}

/** Fails fast with `nats.unavailable`: the coordinator would retry forever. */
async function requireAccess(url: string, { broker }: StackKeys, paths: StackPaths): Promise<void> {
  const seed = (await readFile(paths.coordinatorSeedFile, 'utf8')).trim();
  const client = COORDINATOR_CLIENT;
  const credential = await issueCredential(broker.account, {
    nkey: publicNkey(seed),
    name: client,
    ...coordinatorPermissions(client),
    // It never leaves this process, and the broker's clock may differ.
    expiresAtMs: null,
  });
  const options = { url, client, seed, credential: () => credential };
  const bus = await connectBus(options, ACCESS_LIMIT_MS);
  await bus.close();
}
