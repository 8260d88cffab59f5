/** Says in a plan which messages a `title` or `text` at the top of a wording is for. */
import { CHANNEL_KIND, ROUTING_KIND, type Channel, type Routing } from '@trustmonitor/protocol';
import { describeScopes } from '../../messages/wording/scope.ts';
import { listSome } from '../../platform/runtime/text.ts';
import type { Planned } from './foresee.ts';

export function noteWordings(plan: Planned): string[] {
  const routings = plan.listItems(ROUTING_KIND) as { readonly definition: Routing }[];
  const worded = [
    ...routings.map(({ definition: { wording } }) => ({ id: 'the routing', wording })),
    ...(plan.listItems(CHANNEL_KIND) as Channel[]),
  ];
  const fields = worded.flatMap(({ id, wording }) =>
    Object.entries(describeScopes(wording)).map(([field, scope]) => ({ id, field, scope })),
  );
  const notes = [
    ...Map.groupBy(fields, ({ field, scope }) => `${field} ${scope}`).values(),
  ].flatMap((same) =>
    same
      .slice(0, 1)
      .map(
        ({ field, scope }) =>
          `wording.${field} of ${listSome(same.map(({ id }) => id))} is for ${scope}.`,
      ),
  );
  if (fields.every(({ scope }) => scope === 'all messages')) return notes;
  return [`${notes.join(' ')} To choose the messages, write it under down, up or warning.`];
}
