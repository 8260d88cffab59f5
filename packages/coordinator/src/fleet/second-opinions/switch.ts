/** Switches Globalping on and off, and connects functions. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { withTimeLimit } from '@trustmonitor/timeouts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { notFound } from '../../platform/runtime/input-errors.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database } from '../../platform/store/database.ts';
import { upsertPlace, type StoredPlace } from './borrowed-table.ts';
import type { FunctionKey } from './function-agent.ts';
import { reasonOf } from './place.ts';
import type { BorrowedPlaces } from './places.ts';

/** Allows for a cold start. */
const GREETING_MS = 10_000;

interface Deps {
  readonly database: Database;
  readonly keyRings: Pick<KeyRings, 'refresh'>;
  readonly borrowed: BorrowedPlaces;
}

export async function switchGlobalping(deps: Deps, enabled: boolean, actor: Actor): Promise<void> {
  const { borrowed } = deps;
  if (borrowed.isFixed && enabled !== borrowed.isRelaying) {
    throw new TrustMonitorError('input.invalid', `TM_GLOBALPING is ${enabled ? 'off' : 'on'}`, {
      where: '/enabled',
      hint: 'Change or remove that setting, and restart the server.',
    });
  }
  const action = enabled ? 'globalping.enabled' : 'globalping.disabled';
  await store(deps, { ...borrowed.globalping.id, enabled, url: null }, action, actor);
  if (enabled) await borrowed.globalping.reach(borrowed.stopping);
}

/** Throws `input.invalid` unless that very function answers at the URL. */
export async function connectFunction(
  deps: Deps,
  { agent, url }: { readonly agent: string; readonly url: string },
  actor: Actor,
): Promise<void> {
  const { borrowed } = deps;
  const place = borrowed.functionAt(await requireFunction(deps, agent), requireSecure(url));
  await withTimeLimit(GREETING_MS, borrowed.stopping, (signal) => place.greet(signal)).catch(
    (error: unknown) => {
      throw new TrustMonitorError(
        'input.invalid',
        `${agent} is not at ${url}: ${reasonOf(error)}`,
        {
          where: '/url',
          hint: 'Deploy the folder of this function, and give the URL that the deployment prints.',
        },
      );
    },
  );
  await store(deps, { ...place.id, enabled: true, url }, 'function.connected', actor);
}

export async function disconnectFunction(deps: Deps, agent: string, actor: Actor): Promise<void> {
  await requireFunction(deps, agent);
  const place = { kind: 'function', name: agent, enabled: false, url: null } as const;
  await store(deps, place, 'function.disconnected', actor);
}

async function store(
  { database, borrowed }: Deps,
  place: Omit<StoredPlace, 'wasReached'>,
  action: string,
  actor: Actor,
): Promise<void> {
  await database.transaction(async (tx) => {
    if (!(await upsertPlace(tx, place))) return;
    const detail = place.url === null ? {} : { url: place.url };
    await insertAudit(tx, { actor, action, subject: place.name, detail });
  });
  await borrowed.refresh();
}

async function requireFunction(
  { borrowed, keyRings, database }: Deps,
  agent: string,
): Promise<FunctionKey> {
  await keyRings.refresh(database);
  const key = borrowed.enrolled.find((one) => one.agent === agent);
  if (key === undefined) throw notFound(`function ${agent}`);
  return key;
}

function requireSecure(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : null;
  const isSecure = url?.protocol === 'https:' || url?.hostname === '127.0.0.1';
  if (isSecure && url.username === '' && url.password === '') return text;
  throw new TrustMonitorError(
    'input.invalid',
    'the URL of a function must be https, without a password',
    {
      where: '/url',
      hint: 'Jobs carry the secrets of monitors. Write a URL such as https://name.example.workers.dev.',
    },
  );
}
