/** The coordinator's part in ending the demo. `up` does the rest, and keeps the state in a file. */
import { readFile, rename, writeFile } from 'node:fs/promises';
import { withoutJoining, withoutWitnesses } from '@trustmonitor/evidence';
import {
  DEMO_ENDING,
  DemoResource,
  OWN_REGION,
  parserOf,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { hasJoined } from '../../core/agents/revocations.ts';
import { notFound } from '../../platform/runtime/input-errors.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import { stopHolding } from '../../platform/store/held-commit.ts';
import { followPrivateRegions } from '../../platform/store/private-regions.ts';
import { awaitCosignatures, type RegionChangeDeps } from './change.ts';
import { forgetRegion } from './regions-table.ts';
import { openRootKey, publishAsRoot, rootKeyState } from './root-key.ts';

type Deps = RegionChangeDeps & { readonly settings: { readonly demoEndFile?: string | null } };

const parser = parserOf(DemoResource, 'input.malformed');

export async function readDemo({ settings: { demoEndFile } }: Deps): Promise<DemoResource> {
  if (!demoEndFile) return { state: 'none', notes: [] };
  try {
    return parser.parseJson(await readFile(demoEndFile, 'utf8'), demoEndFile);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return { state: 'running', notes: [] };
  }
}

/** Throws `not_found` without a demo, or `enrolment.unavailable` without the root key. */
export async function requestDemoEnd(actor: Actor, deps: Deps): Promise<DemoResource> {
  const demo = await readDemo(deps);
  const file = deps.settings.demoEndFile;
  if (!file) throw notFound('demo on this server');
  if (demo.state === 'ending' || demo.state === 'ended') return demo;
  if (rootKeyState(deps) !== 'here') {
    throw new TrustMonitorError('enrolment.unavailable', 'ending the demo needs the root key', {
      hint: 'Put it back as keys/root.key in the data folder, without a passphrase.',
    });
  }
  await stopHolding();
  await insertAudit(deps.database, { actor, action: 'demo.ended', subject: 'demo' });
  await writeFile(`${file}.new`, JSON.stringify(DEMO_ENDING));
  await rename(`${file}.new`, file);
  return DEMO_ENDING;
}

/**
 * Revokes the demo's agents and removes their regions, in the steps of `change.ts`, which can be repeated. A region that
 * an agent of the user has joined stays. Throws `not_found` unless the demo is ending.
 */
export async function retireDemoAgents(actor: Actor, deps: Deps): Promise<void> {
  const { database, keyRings, enrolment, settings } = deps;
  const hasOwnAgent = keyRings.members.some(({ region }) => region === OWN_REGION);
  if ((await readDemo(deps)).state !== 'ending' || !hasOwnAgent)
    throw notFound('ending demo on this server');
  await stopHolding();
  await keyRings.refresh(database);
  const leaving = keyRings.ring.document.keys.filter(
    ({ role, agent, region }) =>
      role === 'agent-vote' &&
      region !== OWN_REGION &&
      settings.ownAgents?.has(agent ?? '') === true &&
      !hasJoined(keyRings.ring, agent ?? ''),
  );
  const agents = [...new Set(leaving.flatMap(({ agent }) => agent ?? []))];
  const root = openRootKey('remove REGION --yes', undefined, deps);
  const enrolled = agents.filter((agent) => keyRings.ring.hasAgent(agent));
  if (enrolled.length > 0) {
    await publishAsRoot(withoutWitnesses(keyRings.ring, enrolled), root, actor, deps);
    await awaitCosignatures(database, keyRings.ring, 'the demo no longer witnesses the log');
  }
  for (const agent of enrolled) await enrolment.revoke(agent, actor);
  const empty = [...new Set(leaving.flatMap(({ region }) => region ?? []))].filter((region) =>
    keyRings.ring.voters().every((voter) => voter.region !== region),
  );
  await publishAsRoot(withoutJoining(keyRings.ring, ...empty), root, actor, deps);
  await database.transaction(async (tx) => {
    for (const region of empty) {
      await forgetRegion(tx, region);
      await insertAudit(tx, { actor, action: 'region.revoked', subject: region });
    }
  });
  await followPrivateRegions(database, keyRings.ring);
}
