/** Records in the tenures that a status page, an SLA or a limited channel was written or deleted. */
import { listWantedTraits } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import {
  endKey,
  isEndedKey,
  isPageKey,
  listNamedGroups,
  selectClients,
  selects,
  type Client,
  type ClientKey,
} from '../clients.ts';
import type { Queryable } from '../database.ts';
import { updateFormerClients } from './groups-table.ts';
import { settleGroups } from './settle-groups.ts';
import { selectClientTenures, updateTenureClients, type StoredTenure } from './tenures-table.ts';

/**
 * Whether a client that is set up now is the one whose tenure this was. The id and name of a monitor that was handed on do
 * not show that, nor does the name of a group that has ended, nor a label whose clients have all left.
 */
function inherits(client: Client | undefined, tenure: StoredTenure): boolean {
  const hasLeft = tenure.clients.length > 0 && tenure.clients.every(isEndedKey);
  return selects(client, {
    ...tenure,
    ...(tenure.isHandedOn && { id: '', name: '' }),
    ...(hasLeft && { labels: {} }),
  });
}

/** `write` creates, changes or deletes the client. Returns the key under which a deleted one is remembered. */
export async function changeClient(
  tx: Queryable,
  key: ClientKey,
  write: () => Promise<unknown>,
): Promise<ClientKey | null> {
  const [before] = await selectClients(tx, key);
  await write();
  const [after] = await selectClients(tx, key);
  if (isDeepStrictEqual(before, after)) return null;
  const ended = after === undefined ? endKey(key) : null;
  const traits = listWantedTraits([before, after].flatMap((one) => one?.selectors ?? []));
  const tenures = await selectClientTenures(tx, key, traits);
  const isDropped = (one: StoredTenure): boolean =>
    one.endedAtMs === null && selects(before, one) && !selects(after, one);
  // An SLA that is pointed away from sites that still exist was not theirs. A page has shown them already.
  const isCorrected = !isPageKey(key) && tenures.some(isDropped);
  const changes = tenures.flatMap((one) => {
    const [had, hadDropped] = [one.clients.includes(key), one.dropped.includes(key)];
    const { id, revision } = one;
    if (ended !== null) {
      const client = had || isDropped(one) ? ended : null;
      return client === null && !hadDropped ? [] : { id, revision, client, dropped: null };
    }
    const keeps = had && !(isCorrected && inherits(before, one));
    const has = one.endedAtMs !== null && (keeps || inherits(after, one));
    const hasDropped = hadDropped || (isPageKey(key) && isDropped(one));
    if (has === had && hasDropped === hadDropped) return [];
    return { id, revision, client: has ? key : null, dropped: hasDropped ? key : null };
  });
  await updateTenureClients(tx, key, changes);
  const [named, names] = [listNamedGroups(before), listNamedGroups(after)];
  for (const name of new Set([...named, ...names].toSorted()))
    await updateFormerClients(tx, name, key, names.includes(name) ? null : (ended ?? key));
  await settleGroups(tx);
  return ended;
}
