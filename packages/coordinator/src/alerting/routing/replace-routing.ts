/** Replaces the routing tree. `check` sees the stored one under its lock, and throws to refuse. */
import type { Routing, RoutingInput } from '@trustmonitor/protocol';
import { completeRouting } from '@trustmonitor/protocol';
import { lock } from '../../platform/store/advisory-locks.ts';
import { selectRouting } from '../messages/alerts-table.ts';
import { requireNamedChannels, writeRouting } from './routing.ts';
import { selectChannels } from '../../platform/store/channels.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import type { Actor } from '../../platform/store/audit.ts';
import { selectRotations } from '../on-call/rotations-table.ts';
import { unknownCallees } from '../on-call/rotations.ts';
import { requireNoFaults } from '../../platform/resources/index.ts';
import { calleesIn } from '../on-call/callees.ts';

export async function replaceRouting(
  database: Database,
  input: RoutingInput,
  actor: Actor,
  check: (stored: Routing) => void,
): Promise<Routing> {
  const routing = completeRouting(input);
  await database.transaction(async (tx) => {
    await lock(tx, 'telling');
    check((await selectRouting(tx)) ?? {});
    await requireRecipients(tx, input);
    await writeRouting(tx, routing, actor);
  });
  return routing;
}

/** Throws `input.invalid` for a channel, a person or a rotation that does not exist. */
export async function requireRecipients(db: Queryable, input: RoutingInput): Promise<void> {
  requireNamedChannels(input, await selectChannels(db));
  const rotations = (await selectRotations(db)).map(({ definition }) => definition.id);
  requireNoFaults(await unknownCallees(db, calleesIn(input), rotations));
}
