/** The dead man's switch of the API. Its address is a secret: anybody who has it can hide the server's death. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { withoutUser, type Endpoint } from '../../../platform/runtime/environment.ts';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import { insertAudit, type Actor } from '../../../platform/store/audit.ts';
import type { Database, Queryable } from '../../../platform/store/database.ts';
import { pingSwitch } from '../dead-man.ts';
import { deleteSealedSwitch, selectSealedSwitch, upsertSealedSwitch } from './recovery-table.ts';

/** No monitor or channel can have this id. */
const OWNER = 'dead man’s switch';
const HINT = 'Create a heartbeat monitor at another service, and write its address.';

interface Deps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly settings: { readonly deadMan: Endpoint | null; readonly publicUrl: string };
}

export async function readStoredSwitch(db: Queryable, box: SecretBox): Promise<Endpoint | null> {
  const sealed = await selectSealedSwitch(db);
  return sealed === null ? null : (JSON.parse(box.open(OWNER, 'url', sealed)) as Endpoint);
}

/** Stores it only if it accepts a ping. Throws `input.invalid` or `recovery.unavailable`. */
export async function storeSwitch(url: string, actor: Actor, deps: Deps): Promise<void> {
  requireNoSetting(deps);
  const target = parseTarget(url.trim(), deps);
  const failure = await pingSwitch(target);
  if (failure !== null) throw invalidInput('/url', `the test ping failed: ${failure.error}`, HINT);
  await deps.database.transaction(async (tx) => {
    await upsertSealedSwitch(tx, deps.secretBox.seal(OWNER, 'url', JSON.stringify(target)));
    const detail = { host: new URL(target.url).host };
    await insertAudit(tx, { actor, action: 'dead_man_switch.written', subject: 'server', detail });
  });
}

/** Throws `recovery.unavailable`. */
export async function removeSwitch(actor: Actor, deps: Deps): Promise<void> {
  requireNoSetting(deps);
  await deps.database.transaction(async (tx) => {
    if (await deleteSealedSwitch(tx))
      await insertAudit(tx, { actor, action: 'dead_man_switch.deleted', subject: 'server' });
  });
}

function requireNoSetting({ settings }: Deps): void {
  if (settings.deadMan === null) return;
  throw new TrustMonitorError('recovery.unavailable', 'TM_DEADMAN_URL sets the dead man’s switch', {
    hint: 'Change that setting, and restart the server.',
  });
}

function parseTarget(url: string, { settings }: Deps): Endpoint {
  if (!/^https?:\/\//.test(url) || !URL.canParse(url))
    throw invalidInput('/url', 'the address must begin with http:// or https://', HINT);
  if (new URL(url).origin === new URL(settings.publicUrl).origin)
    throw invalidInput('/url', 'the address is on this server, and would die with it', HINT);
  return withoutUser(url, (why) => invalidInput('/url', `the address ${why}`, HINT));
}
