/**
 * Carries a monitor's secrets across revisions. A reference keeps its stored value only for the
 * same destination; otherwise anyone who can edit monitors could send a secret to themselves.
 * Redirects do not matter, since agents never forward secrets to another host.
 */
import {
  ALSO_REACHED,
  TrustMonitorError,
  checkKindOf,
  escapePointer,
  isTrustMonitorError,
  type Destination,
  type CheckDefinition,
  type FieldError,
  type Monitor,
  type Secrets,
} from '@trustmonitor/protocol';
import { validateClientKeys, writtenAt } from '@trustmonitor/probes/validate';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { StoredMonitor } from '../../platform/store/monitors.ts';

export interface PreparedMonitor {
  readonly definition: Monitor;
  /** New values only, not those kept from the previous revision. */
  readonly secrets: Secrets;
}

/** Seals new values, and carries over those still referenced. */
export function sealSecrets(
  prepared: PreparedMonitor,
  stored: StoredMonitor | null,
  box: SecretBox,
): Record<string, string> {
  const { definition, secrets } = prepared;
  const kept = sealedOf(prepared, stored);
  if (stored !== null) requireMatchingKeys(prepared, stored, box);
  return { ...kept, ...box.sealAll(definition.id, secrets) };
}

/** A new client certificate must belong to the stored key that it keeps. */
function requireMatchingKeys(
  { definition, secrets }: PreparedMonitor,
  { definition: before, sealedSecrets }: StoredMonitor,
  box: SecretBox,
): void {
  try {
    validateClientKeys(definition.check, (name, certificate) => {
      const sealed = Object.hasOwn(secrets, name) ? undefined : sealedSecrets[name];
      const isKnown = JSON.stringify(before.check).includes(JSON.stringify(certificate));
      return sealed === undefined || isKnown ? undefined : box.open(before.id, name, sealed);
    });
  } catch (error) {
    if (!isTrustMonitorError(error, 'input.invalid')) throw error;
    const fields = error.fields.map(({ pointer, detail }) => ({
      pointer: writtenAt(`/check${pointer}`),
      detail,
    }));
    const message = fields.map(({ pointer, detail }) => `${pointer} ${detail}`).join('; ');
    throw new TrustMonitorError('input.invalid', message, { where: fields[0]?.pointer, fields });
  }
}

/** The plaintext secrets for a one-off check: new values, and those kept from a stored monitor. */
export function openSecrets(
  prepared: PreparedMonitor,
  stored: StoredMonitor | null,
  box: SecretBox,
): Secrets {
  const kept = sealedOf(prepared, stored);
  const opened = stored === null ? {} : box.openAll(stored.definition.id, kept);
  return { ...opened, ...prepared.secrets };
}

/** The stored secrets that the definition refers to, and may keep. */
function sealedOf(prepared: PreparedMonitor, stored: StoredMonitor | null): Record<string, string> {
  requireKept(prepared, stored);
  const kept = referencesIn(prepared.definition.check).flatMap(({ name }) => {
    const sealed = stored?.sealedSecrets[name];
    return sealed === undefined ? [] : [[name, sealed] as const];
  });
  return Object.fromEntries(kept);
}

/**
 * Throws `input.invalid` for references whose value is not stored, or was stored for another
 * target or another place of the definition. Pointers are relative to the monitor.
 */
export function requireKept(
  { definition, secrets }: PreparedMonitor,
  stored: StoredMonitor | null,
): void {
  const kept = referencesIn(definition.check).filter(({ name }) => !Object.hasOwn(secrets, name));
  const fields = kept.flatMap(({ name, pointer }): FieldError[] => {
    const why = whyNotKept(name, pointer, definition.check, stored);
    return why === null ? [] : [{ pointer: writtenAt(`/check${pointer}`), detail: why }];
  });
  const [first] = fields;
  if (first === undefined) return;
  throw new TrustMonitorError('input.invalid', first.detail, {
    where: first.pointer,
    fields,
    hint: 'Write its value as { secret: VALUE }: a stored secret is sent only to its original destination.',
  });
}

function whyNotKept(
  name: string,
  pointer: string,
  check: CheckDefinition,
  stored: StoredMonitor | null,
): string | null {
  if (stored === null || !Object.hasOwn(stored.sealedSecrets, name)) {
    return `there is no stored secret ${name}`;
  }
  const before = stored.definition.check;
  const places = namesOfPlace(check, pointer);
  const was = referencesIn(before).find(
    (reference) =>
      reference.name === name &&
      namesOfPlace(before, reference.pointer).some((place) => places.includes(place)),
  );
  if (was === undefined) return `the secret ${name} was stored for another place`;
  const moved = movedBetween(destinationOf(before, was.pointer), destinationOf(check, pointer));
  return moved === null ? null : `${moved} changes, so the secret ${name} cannot be kept`;
}

interface Reference {
  readonly name: string;
  /** Its location in the check. */
  readonly pointer: string;
}

function referencesIn(value: unknown, pointer = ''): Reference[] {
  if (typeof value !== 'object' || value === null) return [];
  if ('secretRef' in value && typeof value.secretRef === 'string') {
    return [{ name: value.secretRef, pointer }];
  }
  return Object.entries(value).flatMap(([key, member]) =>
    referencesIn(member, `${pointer}/${escapePointer(key)}`),
  );
}

/** Identifies a location by index and by name, so that a moved or renamed step keeps its secrets. */
function namesOfPlace(check: CheckDefinition, pointer: string): string[] {
  const name = checkKindOf(check).placeNameOf?.(check, pointer) ?? null;
  return name === null ? [pointer] : [pointer, name];
}

function destinationOf(check: CheckDefinition, pointer: string): Destination {
  return { type: check.type, ...checkKindOf(check).destinationOf(check, { pointer, originOf }) };
}

function originOf(url: string): string {
  return URL.canParse(url) ? new URL(url).origin : url;
}

/** The first field that differs. Stricter settings do not count as a change. */
function movedBetween(before: Destination, now: Destination): string | null {
  const fields = [...new Set([...Object.keys(before), ...Object.keys(now)])];
  const isStricter = (field: string): boolean =>
    (field.endsWith('/verify') && now[field] === true) ||
    (field.startsWith(ALSO_REACHED) && now[field] === undefined);
  const moved = fields.find((field) => before[field] !== now[field] && !isStricter(field));
  return moved === undefined ? null : `/${moved}`;
}
