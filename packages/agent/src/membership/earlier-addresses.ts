/**
 * The addresses that the server has had. A backup from before a rename brings one of them back, so an agent that cannot
 * reach its server tries them. An old name may have a new owner: only a credential from the same account counts.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isRenewal, reachBroker } from '@trustmonitor/bus';
import { Strict, parserOf } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { readDataFile, writeDataFile } from '../data-directory.ts';
import { messageOf } from '../errors.ts';
import { readJoined, writeJoined, type Joined } from '../joined.ts';
import { requestCredential, type Credential, type CredentialOptions } from './credential.ts';

/** Apart from `agent.json`, in which earlier releases refuse other fields. */
export const ADDRESSES_FILE = 'earlier-addresses.json';
const MAX_ADDRESSES = 8;
const SEARCH_EVERY_MS = 10_000;

const Address = Strict({ natsUrl: Type.String(), apiUrl: Type.String() });
type Address = Static<typeof Address>;
const parser = parserOf(Type.Array(Address), 'config.invalid');

/** Newest first. A damaged file must not keep the agent from its present address. */
async function readEarlier(dataDirectory: string): Promise<Address[]> {
  try {
    return parser.parseJson((await readDataFile(join(dataDirectory, ADDRESSES_FILE))) ?? '[]');
  } catch {
    return [];
  }
}

/** Saves the server's address, and remembers the one before. Throws `data.unwritable`. */
export async function changeAddress(
  dataDirectory: string,
  before: Joined,
  { natsUrl, apiUrl }: Address,
): Promise<void> {
  const others = (await readEarlier(dataDirectory)).filter((one) => one.apiUrl !== before.apiUrl);
  const earlier = [{ natsUrl: before.natsUrl, apiUrl: before.apiUrl }, ...others].slice(
    0,
    MAX_ADDRESSES,
  );
  await writeDataFile(join(dataDirectory, ADDRESSES_FILE), `${JSON.stringify(earlier)}\n`);
  await writeJoined(dataDirectory, { ...before, natsUrl, apiUrl });
}

interface Search extends CredentialOptions {
  readonly natsUrl: string;
  readonly credential: Credential;
}

/**
 * Waits until the server answers at some address. Returns that if it is an earlier one, which is then saved. Returns
 * null at once if there is none to try.
 */
export async function findServerAgain(
  search: Search,
  signal?: AbortSignal,
): Promise<Address | null> {
  const { dataDirectory, natsUrl, apiUrl, credential, ca, log } = search;
  const earlier = (await readEarlier(dataDirectory)).filter((one) => one.apiUrl !== apiUrl);
  if (earlier.length === 0 || credential.text === null) return null;
  const joined = await readJoined(dataDirectory);
  // An address in the agent's own settings is its operator's choice.
  if (joined?.natsUrl !== natsUrl || joined.apiUrl !== apiUrl) return null;
  for (;;) {
    const isReached = await reachBroker(natsUrl, ca).then(
      () => true,
      () => false,
    );
    if (isReached || (await renewAt(joined, search))) return null;
    for (const address of earlier) {
      if (!(await renewAt(address, search))) continue;
      signal?.throwIfAborted();
      await changeAddress(dataDirectory, joined, address);
      log.warn(
        { broker: address.natsUrl, api: address.apiUrl },
        'the server is back at an earlier address',
      );
      return address;
    }
    await sleep(SEARCH_EVERY_MS, null, { signal });
  }
}

/** False unless this agent's own server answers there. */
async function renewAt({ apiUrl }: Address, search: Search): Promise<boolean> {
  const { credential, log } = search;
  try {
    const renewed = await requestCredential({ ...search, apiUrl });
    if (!isRenewal(renewed, credential.text ?? '')) throw new Error('another server answers');
    await credential.take(renewed);
    return true;
  } catch (error) {
    log.info({ api: apiUrl, reason: messageOf(error) }, 'the server is not at this address');
    return false;
  }
}

/** Searches whenever the broker is away, until the signal aborts or `onMoved` is called. */
export async function watchForReturn(
  search: Search,
  bus: { readonly connected: boolean },
  onMoved: () => void,
  signal: AbortSignal,
): Promise<void> {
  while (await sleep(SEARCH_EVERY_MS, true, { signal, ref: false }).catch(() => false)) {
    try {
      if (bus.connected || (await findServerAgain(search, signal)) === null) continue;
      onMoved();
      return;
    } catch (error) {
      if (!signal.aborted)
        search.log.warn({ err: error }, 'cannot try the server’s earlier addresses');
    }
  }
}
