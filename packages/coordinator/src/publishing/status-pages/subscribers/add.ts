/** An operator adds subscribers. No mail is sent here: the mail queue asks them to confirm. */
import type { AddedSubscribers, NewSubscribers, PageComponent } from '@trustmonitor/protocol';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import { newSecret } from '../../../platform/runtime/token.ts';
import { mapInSlices } from '../../../platform/runtime/yield.ts';
import { insertAudit, type Actor } from '../../../platform/store/audit.ts';
import type { Database } from '../../../platform/store/database.ts';
import { requireStatusPage } from '../definitions/directory.ts';
import { asOffered, kindsOf, readEmail } from '../definitions/subscriber-kinds.ts';
import { lockStatusPage } from '../tables/status-pages-table.ts';
import { insertSubscribers, type NewSubscriber } from '../tables/subscribers-table.ts';
import { readComponents } from '../view/components.ts';
import { findShortfalls } from './shortfall.ts';

type Skip = Pick<AddedSubscribers['skipped'][number], 'reason' | 'detail'>;

const DETAILS = {
  invalid: 'is not an email address',
  repeated: 'is in the list twice',
  unsubscribed: 'has unsubscribed, and can only subscribe again on the page',
  subscribed: 'is subscribed already',
  pending: 'has been asked to confirm already',
  suspended: 'is suspended, because its mail server refused it',
} as const;

const skip = (reason: keyof typeof DETAILS): Skip => ({ reason, detail: DETAILS[reason] });

/** Throws `not_found`, and `input.invalid` if the page sends no mail. */
export async function addSubscribers(
  database: Database,
  id: string,
  { subscribers, confirmed = false, dryRun = false, earlier = 0 }: NewSubscribers,
  actor: Actor,
): Promise<AddedSubscribers> {
  const { page } = await requireStatusPage(database, id);
  if (!kindsOf(await asOffered(database, page)).includes('email')) {
    const hint = "Set the page's updates.channel to an email channel first.";
    throw invalidInput('/subscribers', `the status page ${id} sends no mail`, hint);
  }
  const entries = await mapInSlices(subscribers, entryReader(await readComponents(database, page)));
  const result = await database.transaction(async (tx) => {
    await lockStatusPage(tx, id);
    const valid = entries.filter((one) => 'address' in one);
    const by = { author: actor.name, isConfirmed: confirmed, isDryRun: dryRun };
    const obstacles = await insertSubscribers(tx, id, valid, by);
    const skipped = entries.flatMap((one, index) => {
      const obstacle = 'address' in one ? obstacles.get(one.address) : undefined;
      const why = 'address' in one ? obstacle && skip(obstacle) : one;
      return why === undefined ? [] : { index, email: subscribers[index]?.email ?? '', ...why };
    });
    const added = entries.length - skipped.length;
    const entry = { actor, action: 'status_page.subscribers_added', subject: id };
    if (added > 0 && !dryRun)
      await insertAudit(tx, { ...entry, detail: { count: added, confirmed } });
    return { added, skipped };
  });
  const added = dryRun ? earlier + result.added : 0;
  const [shortfall] = await findShortfalls(database, [page], { added });
  return { ...result, ...(shortfall && { warning: `${shortfall.detail}. ${shortfall.advice}.` }) };
}

const fold = (name: string): string => name.trim().toLowerCase();

/** An unknown component leaves the subscriber out: all components would be more mail than they agreed to. */
function entryReader(all: readonly PageComponent[]) {
  // Of equal words, an id counts before a name, and a name before a group.
  const byWord = new Map(
    (['group', 'name', 'id'] as const).flatMap((key) => [
      ...Map.groupBy(all, (one) => fold(one[key])),
    ]),
  );
  const seen = new Set<string>();
  return ({
    email,
    components = [],
  }: NewSubscribers['subscribers'][number]): NewSubscriber | Skip => {
    const address = readEmail(email.trim());
    if (address === null) return skip('invalid');
    if (seen.has(address)) return skip('repeated');
    const unknown = components.find((word) => !byWord.has(fold(word)));
    if (unknown !== undefined)
      return {
        reason: 'unknown_component',
        detail: `chose "${unknown}", which the page does not show`,
      };
    seen.add(address);
    const ids = new Set(
      components.flatMap((word) => byWord.get(fold(word)) ?? []).map(({ id }) => id),
    );
    return { secret: newSecret(), address, components: ids.size === 0 ? null : [...ids] };
  };
}
