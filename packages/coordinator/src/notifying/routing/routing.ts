/** Writes the routing tree, through the API or as a section of a monitors file. */
import {
  ROUTING_KIND,
  TrustMonitorError,
  channelsOf,
  completeRouting,
  escalationIdOf,
  parseRecipient,
  writtenRouting,
  type FieldError,
  type Routing,
  type RoutingInput,
} from '@trustmonitor/protocol';
import {
  auditedFields,
  type Resource,
  requireNoFaults,
  type Run,
  type Writing,
} from '../../platform/resources/index.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectRouting, upsertRouting } from '../../messages/routing-table.ts';
import { checkWording } from '../../messages/wording/check.ts';
import { rotationsAfter } from '../../recipients/on-call/resource.ts';
import { unknownCallees } from '../../recipients/on-call/rotations.ts';
import { calleesIn } from '../../recipients/on-call/callees.ts';
import { selectChannels, whyNotRoutable } from '../../platform/store/channels.ts';
import { selectRotations } from '../../recipients/on-call/rotations-table.ts';
import {
  forgetDeletedEscalations,
  selectStoredRouting,
  withOtherEscalations,
  type StoredRouting,
} from './filed-escalations.ts';

interface Item {
  readonly input: RoutingInput;
  readonly definition: Routing;
}

/** Only a file has an owner. The API's `PUT` replaces the whole tree. */
const treeAfter = ({ item, stored }: Writing<Item, StoredRouting>, { owner }: Run): Routing =>
  owner === null ? item.definition : withOtherEscalations(item.definition, stored);

export const ROUTING: Resource<RoutingInput, Item, StoredRouting> = {
  kind: ROUTING_KIND,
  prepare: (input) => ({ input, definition: completeRouting(input) }),
  idOf: () => ROUTING_KIND.name,
  select: async (db) => new Map([[ROUTING_KIND.name, await selectStoredRouting(db)]]),
  validate({ item: { input } }, { channels }) {
    requireNamedChannels(input, channels);
    checkWording(input.wording);
  },
  async validateAll(db, { items: [item] }, run) {
    if (item === undefined) return [];
    const rotations = await rotationsAfter(db, run);
    const tree = treeAfter({ item, stored: await selectStoredRouting(db) }, run);
    const kept = (tree.routes ?? []).filter((rule) => !item.definition.routes?.includes(rule));
    const faults = await unknownCallees(db, calleesIn(item.input), rotations);
    for (const rule of kept) faults.push(...(await findLosses(db, rule, run, rotations)));
    return faults;
  },
  before: ({ definition }) => ({ definition }),
  after: (writing, run) => ({ definition: treeAfter(writing, run) }),
  locksRecipients: true,
  lock: (tx) => lock(tx, 'telling'),
  async write(tx, changed, run, { actor }) {
    for (const writing of changed) await writeRouting(tx, treeAfter(writing, run), actor);
  },
};

/** What a file would take from an escalation that it leaves in place. */
async function findLosses(
  db: Queryable,
  rule: Routing,
  { channels }: Run,
  rotations: Parameters<typeof unknownCallees>[2],
): Promise<FieldError[]> {
  const written = writtenRouting({ routes: [rule] });
  const named = calleesIn(written).filter(({ kind }) => kind === 'rotation');
  const faults = [
    ...findUnroutable(written, channels),
    ...(await unknownCallees(db, named, rotations)),
  ];
  return faults.map(({ detail }) => ({
    pointer: '',
    detail: `the escalation ${escalationIdOf(rule) ?? ''}, which no file has applied, would lose a recipient: ${detail}`,
  }));
}

/** Writes the tree, unless it is unchanged. */
async function writeRouting(tx: Queryable, routing: Routing, actor: Actor): Promise<void> {
  const stored = await selectRouting(tx);
  const [before, after] = [digestOfState(stored ?? {}), digestOfState(routing)];
  if (stored !== null && before === after) return;
  await upsertRouting(tx, routing);
  await forgetDeletedEscalations(tx, routing);
  const entry = { actor, action: 'routing.updated', subject: 'routing' };
  const detail = auditedFields(ROUTING_KIND, { definition: stored ?? {} }, { definition: routing });
  await insertAudit(tx, { ...entry, detail, before: stored === null ? null : before, after });
}

type Channels = Parameters<typeof whyNotRoutable>[1];

const findUnroutable = (input: RoutingInput, channels: Channels) =>
  channelsOf(input)
    .filter(({ channel }) => parseRecipient(channel).kind === 'channel')
    .flatMap(({ channel, pointer }) => {
      const detail = whyNotRoutable(channel, channels);
      return detail === null ? [] : { pointer, detail, channel };
    });

/** A route to a missing channel would lose alerts silently. */
function requireNamedChannels(input: RoutingInput, channels: Channels): void {
  const fields = findUnroutable(input, channels);
  const [first] = fields;
  if (first === undefined) return;
  throw new TrustMonitorError('input.invalid', first.detail, {
    fields: fields.map(({ pointer, detail }) => ({ pointer, detail })),
    where: first.pointer,
    ...(!channels.some(({ id }) => id === first.channel) && {
      hint: 'Add the channel first, or list it under `channels` in the same file.',
    }),
  });
}

/** Throws `input.invalid` for a channel, a person or a rotation that does not exist. */
export async function requireRecipients(db: Queryable, input: RoutingInput): Promise<void> {
  requireNamedChannels(input, await selectChannels(db));
  const rotations = (await selectRotations(db)).map(({ definition }) => definition.id);
  requireNoFaults(await unknownCallees(db, calleesIn(input), rotations));
}
