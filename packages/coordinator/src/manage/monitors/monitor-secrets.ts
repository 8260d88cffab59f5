/**
 * Carries a monitor's secrets across revisions, and into test runs.
 *
 * A run's state flows on: cookies, saved values, a browser's clipboard, an excerpt in a failed assertion. So a stored
 * secret is bound to its field and to everything else that the run does (`secret-binding.ts`). Otherwise anyone who can
 * edit a monitor could send it to themselves. An admin of everything is not bound, and could add an agent to read it.
 */
import {
  fieldAt,
  TrustMonitorError,
  escapePointer,
  isTrustMonitorError,
  type FieldError,
  type Monitor,
  type Secrets,
} from '@trustmonitor/protocol';
import { validateClientKeys, writtenAt } from '@trustmonitor/probes/validate';
import { isSealedValue, type SecretBox } from '../../platform/runtime/secret-box.ts';
import type { StoredMonitor } from '../../platform/store/monitors.ts';
import { findBoundChange } from './secret-binding.ts';

export interface PreparedMonitor {
  readonly definition: Monitor;
  /** New values only, not those kept from the previous revision. */
  readonly secrets: Secrets;
  /** Those that it names. */
  readonly privateRegions?: readonly string[];
}

export interface Keeping {
  /** Whether the caller is an admin of everything. */
  readonly isAdmin: boolean;
  /** Absent in a plan, which must not tell whether a guess equals a stored value. */
  readonly box?: SecretBox;
}

/** Seals new values, and carries over those still referenced. */
export function sealSecrets(
  prepared: PreparedMonitor,
  stored: StoredMonitor | null,
  keeping: Required<Keeping>,
): Record<string, string> {
  const { definition, secrets } = prepared;
  const kept = findKept(prepared, stored, keeping);
  if (stored !== null) requireMatchingKeys(prepared, stored, keeping.box);
  return { ...kept, ...keeping.box.sealAll(definition.id, secrets) };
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
    const message = fields
      .flatMap(({ pointer, detail }) => ['; ', fieldAt(pointer), ` ${detail}`])
      .slice(1);
    throw new TrustMonitorError('input.invalid', message, { where: fields[0]?.pointer, fields });
  }
}

/** The plaintext secrets for a one-off check or a clone: new values, and those kept from a stored monitor. */
export function openSecrets(
  prepared: PreparedMonitor,
  stored: StoredMonitor | null,
  keeping: Required<Keeping>,
): Secrets {
  const kept = findKept(prepared, stored, keeping);
  const opened = stored === null ? {} : keeping.box.openAll(stored.definition.id, kept);
  return { ...opened, ...prepared.secrets };
}

/** The stored secrets that the definition refers to, and may keep. */
function findKept(
  prepared: PreparedMonitor,
  stored: StoredMonitor | null,
  keeping: Keeping,
): Record<string, string> {
  requireKept(prepared, stored, keeping);
  const kept = referencesIn(prepared.definition.check).flatMap(({ name }) => {
    const sealed = stored?.sealedSecrets[name];
    return sealed === undefined ? [] : [[name, sealed] as const];
  });
  return Object.fromEntries(kept);
}

/** Throws `input.invalid` for references whose value is not stored, or may not be kept. Pointers are relative to the monitor. */
export function requireKept(
  prepared: PreparedMonitor,
  stored: StoredMonitor | null,
  { isAdmin, box }: Keeping,
): void {
  const { definition, secrets } = prepared;
  const kept = referencesIn(definition.check).filter(({ name }) => !Object.hasOwn(secrets, name));
  if (kept.length === 0) return;
  const change = stored === null || isAdmin ? null : findChange(prepared, stored, box);
  const explain = (name: string): string | null => {
    if (stored === null || !Object.hasOwn(stored.sealedSecrets, name))
      return `there is no stored secret ${name}`;
    return change === null ? null : `${change} changes, so the secret ${name} cannot be kept`;
  };
  const fields = kept.flatMap(({ name, pointer }): FieldError[] => {
    const detail = explain(name);
    return detail === null ? [] : [{ pointer: writtenAt(`/check${pointer}`), detail }];
  });
  const [first] = fields;
  if (first === undefined) return;
  throw new TrustMonitorError('input.invalid', first.detail, {
    where: first.pointer,
    fields,
    hint: 'Write its value as { secret: VALUE }, or ask an admin to make the change: a stored secret stays with the check that it was given for.',
  });
}

/** Another secret counts too: it may be an address, or a header that picks the receiver. */
function findChange(
  { definition, secrets, privateRegions = [] }: PreparedMonitor,
  { definition: before, sealedSecrets }: StoredMonitor,
  box: SecretBox | undefined,
): string | null {
  const pointer = findBoundChange(before, definition);
  if (pointer !== null) return writtenAt(pointer);
  // The editor may be able to read what the agent in their office gets.
  if (privateRegions.some((region) => !before.regions.includes(region))) return '/regions';
  if (box === undefined) return null;
  const replaced = Object.entries(secrets).find(
    ([name, value]) => !isSealedValue(box, before.id, name, sealedSecrets[name] ?? '', value),
  );
  return replaced === undefined ? null : `the secret ${replaced[0]}`;
}

interface Reference {
  readonly name: string;
  /** Its location in the check. */
  readonly pointer: string;
}

const NONE: readonly Reference[] = [];

/** Most checks have none, so a pointer is built only for a reference that was found. */
function referencesIn(value: unknown): readonly Reference[] {
  if (typeof value !== 'object' || value === null) return NONE;
  if ('secretRef' in value && typeof value.secretRef === 'string') {
    return [{ name: value.secretRef, pointer: '' }];
  }
  const found: Reference[] = [];
  for (const key of Object.keys(value)) {
    for (const { name, pointer } of referencesIn((value as Record<string, unknown>)[key])) {
      found.push({ name, pointer: `/${escapePointer(key)}${pointer}` });
    }
  }
  return found;
}
