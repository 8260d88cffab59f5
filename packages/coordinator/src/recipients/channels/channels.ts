/** Seals a channel's secrets for storage, and unseals them for delivery. */
import { createHmac } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { canonicalText } from '@trustmonitor/evidence';
import {
  aboutField,
  faultAt,
  type ErrorText,
  CHANNEL_KIND,
  CONCEALED,
  TrustMonitorError,
  listAddressSecrets,
  openChannel,
  publishChannel,
  replaceAddressSecrets,
  secretFieldsOf,
  sensitiveFieldsOf,
  type Channel,
  type ChannelInput,
  type KeptSecret,
  type OpenedChannel,
} from '@trustmonitor/protocol';
import { checkTemplate } from '@trustmonitor/channels';
import {
  ownerOf,
  sealAddresses,
  showAddresses,
  unsealAddresses,
  withoutStoredForm,
} from './address-secrets.ts';
import { checkWording } from '../../messages/wording/check.ts';
import { auditedFields, type View } from '../../platform/resources/index.ts';
import { type SecretBox, isSealedValue } from '../../platform/runtime/secret-box.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { isByAdmin } from '../../platform/accounts/tokens-table.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import {
  approveChannel,
  deleteChannel,
  upsertChannel,
  type StoredChannel,
} from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { adoptTests } from './deliveries-table.ts';
import { changeDestination, retireDestination } from './destination.ts';

/**
 * Changes that keep a stored secret: they choose among the service's recipients, or how a message looks. Any other
 * field, also one that is added later, might send the secret elsewhere or put it into the message.
 */
const HARMLESS: ReadonlySet<string> = new Set([
  ...['id', 'timezone', 'from', 'to', 'cc', 'bcc', 'by', 'chatId', 'threadId', 'roomId', 'device'],
  ...['tag', 'tags', 'labels', 'critical', 'contact', 'clientName', 'mention', 'only', 'wording'],
  ...['channelId', 'buttons', 'client', 'name'],
]);

/**
 * Writes the channel if it has changed. `stored` must be locked. A secret reference keeps its
 * stored value. An admin approves an email channel by writing it, changed or not.
 */
export async function writeChannel(
  tx: Queryable,
  input: ChannelInput,
  stored: StoredChannel | null,
  box: SecretBox,
  actor: Actor,
): Promise<StoredChannel> {
  const byAdmin = await isByAdmin(tx, actor);
  const channel = sealChannel(input, stored, box, byAdmin);
  const before = stored === null ? null : digestOfChannel(stored);
  const after = digestOfChannel(channel);
  if (before !== after) {
    if (stored !== null)
      await changeDestination(tx, stored, channel, (one) => unsealChannel(one, box));
    const receiver = receiverOf(channel, box);
    await upsertChannel(tx, channel, receiver);
    await adoptTests(tx, input.id, receiver);
    const detail = auditedFields(CHANNEL_KIND, stored && viewOf(stored), viewOf(channel));
    const entry = { actor, action: 'channel.written', subject: input.id };
    await insertAudit(tx, { ...entry, detail, before, after });
  }
  const { token } = actor;
  if (input.type === 'email' && !input.only && token !== undefined && byAdmin) {
    const isNew = await approveChannel(tx, input.id, token);
    if (isNew && before === after) {
      await insertAudit(tx, { actor, action: 'channel.approved', subject: input.id });
    }
  }
  return channel;
}

/** `stored` must be locked, and nothing may name it. */
export async function removeChannel(
  tx: Queryable,
  stored: StoredChannel,
  actor: Actor,
): Promise<void> {
  const { id } = stored.definition;
  await retireDestination(tx, stored);
  await deleteChannel(tx, id);
  const detail = auditedFields(CHANNEL_KIND, viewOf(stored), null);
  const before = digestOfChannel(stored);
  await insertAudit(tx, { actor, action: 'channel.deleted', subject: id, detail, before });
}

/** Hides its secrets and its sensitive fields. */
export function viewOf({ definition, sealedSecrets }: StoredChannel): View<Channel> {
  const { type } = definition;
  const hidden = Object.entries(definition).flatMap(([field, value]): [string, unknown][] => {
    if (secretFieldsOf(type).includes(field)) {
      const references = [value].flat() as { secretRef: string }[];
      return [[field, references.map(({ secretRef }) => sealedSecrets[secretRef])]];
    }
    if (!isSensitive(type, field, value)) return [];
    const sealed = listAddressSecrets(definition).flatMap((one) =>
      one.field === field ? (sealedSecrets[one.name] ?? []) : [],
    );
    return [[field, sealed.length === 0 ? value : [value, ...sealed]]];
  });
  return { definition: showAddresses(definition), hidden: Object.fromEntries(hidden) };
}

/** The fields that its type declares, and any address with a user or a query. */
export const isSensitive = (type: Channel['type'], field: string, value: unknown): boolean =>
  sensitiveFieldsOf(type).includes(field) ||
  (typeof value === 'string' && /^https?:\/\/(?:[^/]*@|.*\?)/.test(value));

/**
 * The channel as it would be stored. Throws `input.invalid` for a reference to a secret that is missing, or that only
 * an admin of everything may keep through this change.
 */
export function sealChannel(
  written: ChannelInput,
  stored: StoredChannel | null,
  box: SecretBox,
  isUnbound = false,
): StoredChannel {
  const { input, kept } = restoreAddresses(written, stored, box);
  if (stored !== null && !isUnbound) {
    for (const secret of kept) requireBound(secret, input, stored, box);
  }
  const keep = (secret: KeptSecret): string => {
    if (stored === null || !Object.hasOwn(stored.sealedSecrets, secret.name)) throw missing(secret);
    if (!isUnbound) requireBound(secret, input, stored, box);
    return box.open(ownerOf(input), secret.name, stored.sealedSecrets[secret.name] ?? '');
  };
  const seal = (name: string, value: string): string => {
    const before = stored?.sealedSecrets[name];
    const isSame = before !== undefined && isSealedValue(box, ownerOf(input), name, before, value);
    return isSame ? before : box.seal(ownerOf(input), name, value);
  };
  if (input.type === 'template') checkTemplate(input);
  checkWording(input.wording);
  const { channel: definition, secrets } = publishChannel(input, keep);
  const sealed = Object.entries(secrets).map(([name, value]) => [name, seal(name, value)] as const);
  return sealAddresses({ definition, sealedSecrets: Object.fromEntries(sealed) }, seal);
}

/** Puts the stored credentials where an address has `***`. */
function restoreAddresses(
  written: ChannelInput,
  stored: StoredChannel | null,
  box: SecretBox,
): { input: ChannelInput; kept: KeptSecret[] } {
  const kept: KeptSecret[] = [];
  const input = replaceAddressSecrets(withoutStoredForm(written), ({ field, name, value }) => {
    if (value !== CONCEALED) return value;
    const secret = { name, pointer: `/${field}` };
    const known =
      stored === null ? [] : listAddressSecrets(unsealAddresses(stored, box).definition);
    const before = known.find((one) => one.name === name);
    if (before === undefined) throw missing(secret);
    kept.push(secret);
    return before.value;
  });
  return { input, kept };
}

const missing = (secret: KeptSecret): TrustMonitorError =>
  refused(secret, `there is no stored secret ${secret.name}`, 'Write its value.');

/** Otherwise anyone who may edit channels could send a stored secret to themselves. */
function requireBound(
  secret: KeptSecret,
  input: ChannelInput,
  stored: StoredChannel,
  box: SecretBox,
): void {
  const agent = input.lastResort?.find((one) => !stored.definition.lastResort?.includes(one));
  if (agent !== undefined) {
    const hint = 'Write its value: the agents in lastResort get the channel’s secrets.';
    throw refused(
      secret,
      aboutField('/lastResort', `gains ${agent}, so ${secret.name} cannot be kept`),
      hint,
    );
  }
  // A webhook's signing secrets are never sent.
  const isSigning = secret.name.startsWith('secrets.') && secret.pointer.startsWith('/secrets/');
  if (isSigning && input.type === 'webhook' && stored.definition.type === 'webhook') return;
  const hint =
    'Write its value, or ask an admin to make the change: a stored secret stays with the settings that it was given for.';
  if (secret.name.split('.')[0] !== secret.pointer.split('/')[1]) {
    throw refused(secret, `the secret ${secret.name} was stored for another field`, hint);
  }
  const changed = findBoundChange(input, stored, box);
  if (changed === undefined) return;
  throw refused(
    secret,
    aboutField(`/${changed}`, `changes, so ${secret.name} cannot be kept`),
    hint,
  );
}

/** A secret changes if it gets a new value, which may be an address. Dropping one sends nothing anywhere. */
function findBoundChange(
  input: ChannelInput,
  stored: StoredChannel,
  box: SecretBox,
): string | undefined {
  const { definition, sealedSecrets } = unsealAddresses(stored, box);
  const [now, before]: Readonly<Record<string, unknown>>[] = [input, definition];
  const isStored = (field: string, value: string): boolean =>
    Object.entries(sealedSecrets).some(
      ([name, sealed]) =>
        name.split('.')[0] === field && isSealedValue(box, ownerOf(input), name, sealed, value),
    );
  return ['type', ...Object.keys({ ...definition, ...input })].find((field) => {
    if (HARMLESS.has(field) || field === 'lastResort') return false;
    if (field === 'secrets' && input.type === 'webhook') return false;
    if (!secretFieldsOf(input.type).includes(field))
      return !isDeepStrictEqual(now?.[field], before?.[field]);
    return [now?.[field]].flat().some((one) => typeof one === 'string' && !isStored(field, one));
  });
}

function refused({ pointer }: KeptSecret, message: ErrorText, hint: string): TrustMonitorError {
  const fields = [faultAt(pointer, message)];
  return new TrustMonitorError('input.invalid', message, { where: pointer, hint, fields });
}

/** Throws `key.invalid` when the secrets cannot be read. */
export function unsealChannel(stored: StoredChannel, box: SecretBox): OpenedChannel {
  const { definition, sealedSecrets } = unsealAddresses(stored, box);
  return openChannel(definition, (name) =>
    box.open(ownerOf(definition), name, sealedSecrets[name] ?? ''),
  );
}

/** Equal for channels that differ only by id and name. Reveals nothing about their secrets. */
export function receiverOf(channel: StoredChannel, box: SecretBox): string {
  const { id: _id, name: _name, lastResort: _agents, ...receiver } = unsealChannel(channel, box);
  return createHmac('sha256', box.deriveKey('receiver'))
    .update(canonicalText(receiver))
    .digest('base64url');
}

/** A digest of the stored form: it changes with a secret without revealing it. */
function digestOfChannel({ definition, sealedSecrets }: StoredChannel): string {
  return digestOfState({ definition, sealedSecrets });
}
