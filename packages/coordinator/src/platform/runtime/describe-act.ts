/** Words the review of an action that takes something away. */
import { plural, type ActReview, IMPORT_OWNER } from '@trustmonitor/protocol';
import { listSome } from './text.ts';

/** Sentences, and `false` for each that does not apply. A person is asked again if one changes, so none may count seconds. */
export type Consequences = readonly (string | false)[];

/** `Revoke agent eu-1?` with the button `Revoke agent`. `name` is null where there is only one. */
export function describeAct(
  verb: string,
  noun: string,
  name: string | null,
  consequences: Consequences,
): ActReview {
  return {
    question: name === null ? `${verb} the ${noun}?` : `${verb} ${noun} ${name}?`,
    action: `${verb} ${noun}`,
    consequences: consequences.filter((one) => one !== false),
  };
}

/** `2 API tokens (ci, backup)` */
export const countAndName = (names: readonly string[], noun: string): string =>
  `${plural(names.length, noun)} (${listSome(names)})`;

/** For things that are deleted, of which a file may manage some. */
export function warnOfNextApply(all: readonly { readonly owner: string | null }[]): string | false {
  const owners = all.flatMap(({ owner }) =>
    owner === null || owner === IMPORT_OWNER ? [] : owner,
  );
  if (owners.length === 0) return false;
  const which = all.length === 1 ? 'it' : `${owners.length} of them`;
  return `The next apply of ${listSome([...new Set(owners)].toSorted())} creates ${which} again.`;
}
