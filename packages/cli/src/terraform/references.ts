/** Finds the names in a resource that neither the server nor the same run has. */
import { isTrustMonitorError, parseRecipient } from '@trustmonitor/protocol';
import { listLeaves } from './cty.ts';
import type { Fault, Kind } from './kinds/kind.ts';
import { KINDS } from './resource-types.ts';
import type { Session } from './session.ts';
import type { Input } from './values.ts';

type Target = 'recipient' | 'channel' | 'client' | 'monitor' | 'rotation' | 'team' | 'user';

/**
 * By kind, the places that the server requires to exist, without positions in lists. It cannot be asked
 * instead: it does not know what the same run creates, and takes no resource with unknown values.
 */
const REFERENCES: Readonly<Record<string, Readonly<Record<string, Target>>>> = {
  monitor: {
    client: 'client',
    'alerts.notify': 'recipient',
    dependsOn: 'monitor',
    vendor: 'monitor',
    members: 'monitor',
  },
  slo: { 'alerts.notify': 'recipient' },
  rotation: { people: 'user', fallback: 'channel' },
  personal_channel: { person: 'user' },
  channel: { client: 'client' },
  sla: { client: 'client' },
  status_page: { client: 'client', 'updates.channel': 'channel' },
  routing: { notify: 'recipient', 'escalate.notify': 'recipient' },
  escalation: { notify: 'recipient', 'escalate.notify': 'recipient' },
  region: { team: 'team' },
  team: { channels: 'channel' },
  user: { 'roles.team': 'team' },
};

function listReferences({ name }: Kind, input: Input) {
  return listLeaves(input).flatMap(({ path, value }) => {
    const place = path.filter((step) => !/^(?:\d+|routes)$/.test(step)).join('.');
    const target = REFERENCES[name]?.[place];
    if (target === undefined || typeof value !== 'string') return [];
    const named = target === 'recipient' ? parseRecipient(value) : { kind: target, id: value };
    const wanted = named.kind === 'person' ? 'user' : named.kind;
    const kind = KINDS.find((one) => one.name === wanted);
    return kind === undefined ? [] : { path, kind, id: named.id.toLowerCase() };
  });
}

const lookUps = new WeakMap<Session, Map<string, Promise<boolean>>>();

/** False also if it cannot be known, for example with a token that may not list people. */
function isAbsent(session: Session, kind: Kind, id: string): Promise<boolean> {
  const known = lookUps.get(session) ?? new Map<string, Promise<boolean>>();
  const key = `${kind.name}/${id}`;
  const answer =
    known.get(key) ??
    kind.show(session, id).then(
      (stored) => stored === null,
      (error: unknown) => (isTrustMonitorError(error) ? false : Promise.reject(error as Error)),
    );
  lookUps.set(session, known.set(key, answer));
  return answer;
}

/** What `prior` names already is left to the server, which may let it stay. */
export async function findMissing(
  session: Session,
  owner: Kind,
  prior: Input,
  input: Input,
): Promise<Fault[]> {
  const { run } = session;
  const former = listReferences(owner, prior);
  const faults: Fault[] = [];
  for (const { path, kind, id } of listReferences(owner, input)) {
    const entry = run.entry(kind.name, id);
    const isPlanned = () => entry.isCreated || entry.isKept || run.unnamed.has(kind.name);
    if (isPlanned() || former.some((one) => one.kind === kind && one.id === id)) continue;
    if (!(await isAbsent(session, kind, id)) || (await run.waitFor(isPlanned))) continue;
    const remedy = `If this configuration creates it, refer to trustmonitor_${kind.name}.NAME.id, so that it is created first.`;
    faults.push({ path, what: `There is no ${kind.singular} ${id}.\n\n${remedy}` });
  }
  return faults;
}
