/** Writes the routing tree, through the API or as a section of a monitors file. */
import {
  ROUTING_KIND,
  TrustMonitorError,
  channelsOf,
  completeRouting,
  parseRecipient,
  type Routing,
  type RoutingInput,
} from '@trustmonitor/protocol';
import { auditedFields, type Resource, requireNoFaults } from '../../platform/resources/index.ts';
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

export const ROUTING: Resource<
  RoutingInput,
  { readonly input: RoutingInput; readonly definition: Routing },
  { readonly definition: Routing; readonly owner: null }
> = {
  kind: ROUTING_KIND,
  prepare: (input) => ({ input, definition: completeRouting(input) }),
  idOf: () => ROUTING_KIND.name,
  select: async (db) =>
    new Map([[ROUTING_KIND.name, { definition: (await selectRouting(db)) ?? {}, owner: null }]]),
  validate({ item: { input } }, { channels }) {
    requireNamedChannels(input, channels);
    checkWording(input.wording);
  },
  validateAll: async (db, { items: [item] }, run) =>
    unknownCallees(db, calleesIn(item?.input ?? {}), await rotationsAfter(db, run)),
  before: ({ definition }) => ({ definition }),
  after: ({ item: { definition } }) => ({ definition }),
  locksRecipients: true,
  lock: (tx) => lock(tx, 'telling'),
  async write(tx, changed, _run, { actor }) {
    for (const { item } of changed) await writeRouting(tx, item.definition, actor);
  },
};

/** Writes the tree, unless it is unchanged. */
async function writeRouting(tx: Queryable, routing: Routing, actor: Actor): Promise<void> {
  const stored = await selectRouting(tx);
  const [before, after] = [digestOfState(stored ?? {}), digestOfState(routing)];
  if (stored !== null && before === after) return;
  await upsertRouting(tx, routing);
  const entry = { actor, action: 'routing.updated', subject: 'routing' };
  const detail = auditedFields(ROUTING_KIND, { definition: stored ?? {} }, { definition: routing });
  await insertAudit(tx, { ...entry, detail, before: stored === null ? null : before, after });
}

/** A route to a missing channel would lose alerts silently. */
function requireNamedChannels(
  input: RoutingInput,
  channels: Parameters<typeof whyNotRoutable>[1],
): void {
  const fields = channelsOf(input)
    .filter(({ channel }) => parseRecipient(channel).kind === 'channel')
    .flatMap(({ channel, pointer }) => {
      const detail = whyNotRoutable(channel, channels);
      return detail === null ? [] : { pointer, detail, channel };
    });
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
