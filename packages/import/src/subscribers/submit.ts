/** Sends a table of subscribers to the API in parts, and gives its refusals the names of their rows. */
import type { AddedSubscribers, NewSubscribers } from '@trustmonitor/protocol';
import type { Note } from '../notes.ts';
import type { ListedSubscriber, SubscriberTable } from './table.ts';

/** Of addresses and chosen components together, well within the limits of a request. */
const VALUES_AT_ONCE = 5_000;

export interface Submitted {
  readonly added: number;
  /** In the order of the table. */
  readonly leftOut: readonly Note[];
  /** The page has more subscribers than its mail login can serve. */
  readonly warning?: string;
}

/** After a failure, the same table can be sent again: nobody is added twice. `earlier` counts those of the parts before. */
export async function submitSubscribers(
  table: SubscriberTable,
  send: (subscribers: NewSubscribers['subscribers'], earlier: number) => Promise<AddedSubscribers>,
): Promise<Submitted> {
  const leftOut = [...table.leftOut];
  let added = 0;
  let warning: string | undefined;
  for (const part of splitParts(table.subscribers)) {
    const answer = await send(
      part.map(({ where: _where, ...subscriber }) => subscriber),
      added,
    );
    warning = answer.warning;
    added += answer.added;
    for (const { index, email, detail } of answer.skipped)
      leftOut.push({ where: part[index]?.where ?? '', what: `${email} ${detail}` });
  }
  const { compare } = new Intl.Collator('en', { numeric: true });
  return {
    added,
    leftOut: leftOut.sort((a, b) => compare(a.where, b.where)),
    ...(warning !== undefined && { warning }),
  };
}

function splitParts(subscribers: readonly ListedSubscriber[]): ListedSubscriber[][] {
  const parts: ListedSubscriber[][] = [];
  let values = Infinity;
  for (const one of subscribers) {
    if (values >= VALUES_AT_ONCE) {
      parts.push([]);
      values = 0;
    }
    parts.at(-1)?.push(one);
    values += 1 + (one.components?.length ?? 0);
  }
  return parts;
}
