/** Writes or deletes one resource, from the description that files are applied from. */
import { lock, shareLock } from '../store/advisory-locks.ts';
import { selectChannels } from '../store/channels.ts';
import type { Queryable } from '../store/database.ts';
import { takenId } from '../teams/index.ts';
import { requireNoFaults } from './faults.ts';
import type { AnyStored, Applying, Run, Storage } from './resource.ts';

interface Request<By> {
  readonly id: string;
  readonly run: Run;
  readonly by: By;
}

interface Write<Item, Stored, By> extends Request<By> {
  /** Throws to refuse. It is asked first for what to lock, and again under the locks. */
  readonly prepare: (stored: Stored | null) => Item;
}

interface Removal<Stored, By> extends Request<By> {
  /** Asked under the locks. Throws to refuse. */
  readonly check: (stored: Stored | null) => Stored;
  /** Others may name it as a recipient, which they must not start to do meanwhile. */
  readonly isRecipient: boolean;
}

export async function selectOne<Stored extends AnyStored>(
  db: Queryable,
  storage: Pick<Storage<unknown, unknown, Stored>, 'select'>,
  id: string,
): Promise<Stored | null> {
  return (await storage.select(db, [id])).get(id) ?? null;
}

export async function writeOne<Item, Stored extends AnyStored, By extends Applying>(
  tx: Queryable,
  storage: Storage<unknown, Item, Stored, By>,
  { id, by, prepare, run: given }: Write<Item, Stored, By>,
): Promise<void> {
  const read = async () => {
    const stored = await selectOne(tx, storage, id);
    const writing = { item: prepare(stored), stored };
    if (given.reach.isLimited) await storage.teams?.requireWithin(tx, writing, given.reach);
    return { ...writing, listed: { items: [writing.item], ids: [id], pruned: [] } };
  };
  const foreseen = await storage.assign?.(tx, (await read()).item, given);
  await (storage.locksRecipients || foreseen?.writeImplied ? lock : shareLock)(tx, 'telling');
  const run = { ...given, channels: await selectChannels(tx) };
  await storage.lock(tx, (await read()).listed, by, run.reach);
  const { listed: _listed, ...writing } = await read();
  await validateOne(tx, storage, { ...writing, id }, run);
  const { item, writeImplied } = (await storage.assign?.(tx, writing.item, run)) ?? {
    item: writing.item,
  };
  await writeImplied?.(by.actor);
  await storage.write(tx, [{ ...writing, item }], run, by);
  await storage.finish?.(by);
}

/** Throws if the item does not fit what is stored. It only reads. */
export async function validateOne<Item, Stored extends AnyStored, By extends Applying>(
  db: Queryable,
  storage: Storage<unknown, Item, Stored, By>,
  { id, ...writing }: { readonly id: string; readonly item: Item; readonly stored: Stored | null },
  run: Run,
): Promise<void> {
  const listed = { items: [writing.item], ids: [id], pruned: [] };
  storage.validate?.(writing, run);
  await storage.requireUnnamed?.(db, listed.items, () => false);
  if (storage.validateAlone) await storage.validateAlone(db, writing, run);
  else {
    const faults = (await storage.validateAll?.(db, listed, run)) ?? [];
    requireNoFaults(faults.map((one) => ({ ...one, pointer: one.pointer.replace(/^\/0/, '') })));
  }
}

export async function removeOne<Stored extends AnyStored, By extends Applying>(
  tx: Queryable,
  storage: Storage<unknown, unknown, Stored, By>,
  { id, run, by, check, isRecipient }: Removal<Stored, By>,
): Promise<void> {
  await (isRecipient || storage.locksRecipients ? lock : shareLock)(tx, 'telling');
  const listed = { items: [], ids: [], pruned: [id] };
  await storage.lock(tx, listed, by, run.reach);
  const stored = check(await selectOne(tx, storage, id));
  if (storage.teams && !run.reach.has(storage.teams.readClaim(stored))) throw takenId(id);
  await storage.requireUnused?.(tx, listed, () => false, run.reach);
  await storage.remove?.(tx, [stored], run, by);
}
