/**
 * Carries a monitor's secrets across revisions. A reference keeps its stored value only for the
 * same destination; otherwise anyone who can edit monitors could send a secret to themselves.
 * Redirects do not matter, since agents never forward secrets to another host.
 */
import {
  TrustMonitorError,
  escapePointer,
  isTrustMonitorError,
  slugOf,
  type CheckDefinition,
  type FieldError,
  type HttpCheck,
  type Monitor,
  type PluginCheck,
  type Secrets,
  type JourneyCheck,
  type JourneyStep,
} from '@trustmonitor/protocol';
import { writtenAt } from '@trustmonitor/probes/validate';
import type { SecretBox } from '../runtime/secret-box.ts';
import type { StoredMonitor } from '../store/monitors.ts';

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
  return { ...sealedOf(prepared, stored), ...box.sealAll(definition.id, secrets) };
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

const IN_STEP = /^\/journey\/steps\/(\d+)(.*)$/;

function stepAt(check: CheckDefinition, pointer: string): JourneyStep | undefined {
  const [, index] = IN_STEP.exec(pointer) ?? [];
  return check.type === 'journey' ? check.journey.steps[Number(index)] : undefined;
}

/** Identifies a location by index and by name, so that a moved or renamed step keeps its secrets. */
function namesOfPlace(check: CheckDefinition, pointer: string): string[] {
  const step = stepAt(check, pointer);
  const [, , rest = ''] = IN_STEP.exec(pointer) ?? [];
  return step === undefined ? [pointer] : [pointer, `${slugOf(step.name)}${rest}`];
}

/** The origins of all steps, each of which may receive data from any other. */
function originsOf({ journey }: JourneyCheck): string[] {
  const origins = journey.steps.flatMap(({ url }) => /^https?:\/\/[^/?#]+/.exec(url)?.[0] ?? []);
  return origins.map(originOf);
}

/** All fields that determine who receives a request, or can read it. */
type Destination = Readonly<Record<string, unknown>>;

function destinationOf(check: CheckDefinition, pointer: string): Destination {
  const { type } = check;
  switch (check.type) {
    case 'http':
      return { type, ...destinationOfRequest(check) };
    case 'journey': {
      const step = stepAt(check, pointer);
      const reached = originsOf(check).map((origin) => [`${REACHED}${origin}`, true]);
      const own = step === undefined ? {} : destinationOfRequest(step);
      return { type, ...own, ...(Object.fromEntries(reached) as Destination) };
    }
    case 'websocket': {
      const { headers, tls } = check.websocket;
      return { type, url: originOf(check.url), ...virtualHost(type, headers), ...proof(type, tls) };
    }
    case 'grpc':
      return { ...endpointOf(check), ...proof(type, check.grpc.tls) };
    case 'tls':
      return { ...endpointOf(check), ...proof(type, check.tls, '') };
    case 'smtp': {
      const { security, tls } = check.smtp;
      return { ...endpointOf(check), 'smtp/security': security, ...proof(type, tls) };
    }
    case 'tcp': {
      const { implicitTls, script, tls } = check.tcp;
      const startTlsAt = script.findIndex((step) => 'startTls' in step);
      const secured = { 'tcp/implicitTls': implicitTls, 'tcp/script': startTlsAt };
      return { ...endpointOf(check), ...secured, ...proof(type, tls) };
    }
    case 'plugin':
      return pluginDestination(check);
    case 'dns':
    case 'icmp':
    case 'heartbeat':
      return { type };
  }
}

function destinationOfRequest({ url, http }: Pick<HttpCheck, 'url' | 'http'>): Destination {
  const { headers, proxy, tls } = http;
  const origin = { url: originOf(url), 'http/proxy': proxy?.url };
  return { ...origin, ...virtualHost('http', headers), ...proof('http', tls) };
}

/** A step's response may hold data obtained with a secret, and can be sent to any other step. */
const REACHED = 'steps that reach ';

/** Any argument may determine where the plugin sends its secret. */
function pluginDestination({ type, plugin }: PluginCheck): Destination {
  const open = Object.entries(plugin.arguments).filter(([, value]) => typeof value === 'string');
  const known = open.map(([name, value]) => [`arguments/${name}`, value] as const);
  return { type, plugin: plugin.name, ...Object.fromEntries(known) };
}

const endpointOf = ({ type, host, port }: { type: string; host: string; port: number }) => ({
  type,
  host,
  port,
});

function originOf(url: string): string {
  return URL.canParse(url) ? new URL(url).origin : url;
}

/** This header selects the recipient on a shared address. */
function virtualHost(type: string, headers: Readonly<Record<string, unknown>>): Destination {
  return { [`${type}/headers/host`]: headers['host'] };
}

type Tls = { verify: boolean; serverName: string | null; ca: string | null } | null;

/** The settings that authenticate the server. */
function proof(type: string, tls: Tls, block = '/tls'): Destination {
  const at = `${type}${block}`;
  if (tls === null) return { [at]: 'none' };
  const { verify, serverName, ca } = tls;
  return { [`${at}/verify`]: verify, [`${at}/serverName`]: serverName, [`${at}/ca`]: ca };
}

/** The first field that differs. Stricter settings do not count as a change. */
function movedBetween(before: Destination, now: Destination): string | null {
  const fields = [...new Set([...Object.keys(before), ...Object.keys(now)])];
  const isStricter = (field: string): boolean =>
    (field.endsWith('/verify') && now[field] === true) ||
    (field.startsWith(REACHED) && now[field] === undefined);
  const moved = fields.find((field) => before[field] !== now[field] && !isStricter(field));
  return moved === undefined ? null : `/${moved}`;
}

/** An unreadable secret counts as different, so that it is sealed again. */
export function isSealedValue(
  box: SecretBox,
  owner: string,
  name: string,
  sealed: string,
  value: string,
): boolean {
  try {
    return box.open(owner, name, sealed) === value;
  } catch (error) {
    if (isTrustMonitorError(error, 'key.invalid')) return false;
    throw error;
  }
}
