/** Regions. The root signs each change of one, with the copy of its key that the server has. */
import { route } from '@trustmonitor/client';
import { checkItem } from '@trustmonitor/import/monitors-file';
import {
  inputParserOf,
  isTrustMonitorError,
  KeyRingResource,
  RegionPlan,
  RegionResource,
  RootKeyState,
  Slug,
  Strict,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { setTimeout as sleep } from 'node:timers/promises';
import Type from 'typebox';
import { CHECKS } from '@trustmonitor/cli-base/monitors-file/checks';
import { warn } from '../diagnostics.ts';
import { isObjection, nullIfMissing, type Session } from '../session.ts';
import type { Input } from '../values.ts';
import { compareFields, type Kind } from './kind.ts';

/** A new machine boots, and then installs its agent. */
const JOIN_WITHIN_MS = 10 * 60_000;
const POLL_MS = 2_000;

const Region = Strict({
  id: Slug,
  votingGroup: Type.Optional(
    Type.With(Slug, { description: 'Regions in one group share one vote. Default: its id.' }),
  ),
  private: Type.Optional(Type.Boolean({ description: 'Check only the monitors that name it.' })),
  team: Type.Optional(Type.With(Slug, { description: 'The only team that may use it.' })),
});
const parser = inputParserOf(Region);

function complete(input: Input) {
  const { id, votingGroup = id, private: isPrivate = false, team = null } = parser.parse(input);
  return { id, votingGroup, private: isPrivate, team };
}

function writeBody(input: Input) {
  const { votingGroup: group, private: isPrivate, team } = complete(input);
  return { group, private: isPrivate, team };
}

const listRegions = (session: Session) => session.call((api) => api.allRegions());

async function showRegion(session: Session, id: string) {
  const shown = (await listRegions(session)).find((region) => region.id === id);
  if (shown === undefined) return null;
  const { group, private: isPrivate, team } = shown;
  const input = {
    id,
    ...(group !== id && { votingGroup: group }),
    ...(isPrivate && { private: true }),
    ...(team !== undefined && { team }),
  };
  return { input, full: complete(input), shown };
}

/** Throws if the server cannot sign, so that the plan fails before any machine is created. */
async function requireRootKey(session: Session, id: string): Promise<void> {
  const { rootKey } = await session.call((api) =>
    api.get('/v1/join-regions', Strict({ rootKey: RootKeyState })),
  );
  if (rootKey === 'here' || (rootKey === 'locked' && 'passphrase' in session.signing)) return;
  const [why, hint] =
    rootKey === 'locked'
      ? ['its key has a passphrase', 'Set root_passphrase in the provider block.']
      : [
          'its key is not on the server',
          'Use "trustmonitor regions" with --root-key FILE, and read the region with a data source. Join tokens need no root key.',
        ];
  const message = `the root must sign the region ${id}, and ${why}`;
  throw new TrustMonitorError('enrolment.unavailable', message, { hint });
}

/** The same run may create the team, and a plan's token may be one that only reads. */
function nullIfUndecided(error: unknown): null {
  if (isObjection(error) && error.where === '/group') {
    const { code, message: detail, hint } = error;
    throw new TrustMonitorError(code, detail, {
      hint,
      fields: [{ pointer: '/votingGroup', detail }],
    });
  }
  if (isTrustMonitorError(error)) return null;
  throw error;
}

export const REGION: Kind = {
  name: 'region',
  singular: 'region',
  input: Region,
  key: 'id',
  // Its agents are revoked with it.
  isIrreplaceable: true,
  check(input) {
    const faults = checkItem({ input: Region }, input, CHECKS);
    if (faults.length > 0 || input['team'] === undefined || input['private'] === true)
      return faults;
    return [
      { path: ['team'], what: 'Only a private region can belong to a team. Add private = true.' },
    ];
  },
  show: showRegion,
  compare: async (session, input, id) =>
    compareFields(id, (await showRegion(session, id))?.full ?? null, complete(input)),
  async review(session, input, { id, action }) {
    if (action === 'unchanged') return [];
    const change = { action: action === 'create' ? 'add' : 'change', ...writeBody(input) } as const;
    const plan = await session
      .call((api) =>
        api.post(route('/v1/regions/{region}/plan', { region: id }), RegionPlan, change),
      )
      .catch(nullIfUndecided);
    if (plan?.needsRoot ?? action === 'create') await requireRootKey(session, id);
    if (plan === null || (plan.quorums.length === 0 && plan.refusal === null)) return [];
    const detail = [...plan.summary, plan.refusal ?? ''].join('\n').trim();
    return [warn(`The region ${id} changes how monitors are checked`, detail)];
  },
  // Each change signs the successor of the newest key ring, so they take turns.
  async write(session, { id, input }) {
    const path = route('/v1/regions/{region}', { region: id });
    const body = { ...writeBody(input), ...session.signing };
    await session.inTurn(() => session.call((api) => api.put(path, RegionResource, body)));
    return { warnings: [] };
  },
  async remove(session, id) {
    const path = route('/v1/regions/{region}/remove', { region: id });
    await session
      .inTurn(() => session.call((api) => api.post(path, KeyRingResource, session.signing)))
      .catch(nullIfMissing);
    return [];
  },
};

/** The regions that a monitor names, and that have no agent yet: the server refuses the monitor until then. */
export async function listEmptyRegions(session: Session, input: Input): Promise<string[]> {
  const named = [input['regions']].flat().filter((name) => typeof name === 'string');
  if (named.length === 0) return [];
  const all = await listRegions(session).catch(nullIfUndecided);
  return named.filter((id) => {
    const region = all?.find((one) => one.id === id);
    return region === undefined ? session.run.entry(REGION.name, id).isCreated : region.empty;
  });
}

/** Repeats a comparison that is refused while a region of the monitor waits for its first agent. */
export async function awaitAgents<T>(
  session: Session,
  input: Input,
  compare: () => Promise<T>,
): Promise<T> {
  const endMs = performance.now() + JOIN_WITHIN_MS;
  for (;;) {
    try {
      return await compare();
    } catch (cause) {
      if (!isObjection(cause) || cause.fields.every(({ pointer }) => pointer !== '/regions'))
        throw cause;
      const empty = await listEmptyRegions(session, input);
      // The agent may have joined in between.
      if (empty.length === 0) return await compare();
      if (performance.now() < endMs && !session.run.isStopped) await sleep(POLL_MS);
      else {
        const hint = 'Check its machine, and apply again.';
        throw new TrustMonitorError(cause.code, `no agent has joined ${empty.join(', ')}`, {
          hint,
          cause,
        });
      }
    }
  }
}
