/** Plans an import: fills in secrets and leaves existing objects untouched. */
import {
  checkKindOf,
  IMPORT_OWNER,
  testedFields,
  type ChannelInput,
  type FiledMonitor,
  type MaintenanceInput,
  type PlanInput,
  type StatusPage,
} from '@trustmonitor/protocol';
import { selectorBatches } from '../model/selector.ts';
import { freeId, placeMonitors, type StoredTarget } from './place-monitors.ts';
import type { Source } from './read-files.ts';

/** Ids that are taken. */
export interface Existing extends Readonly<
  Record<'channel' | 'maintenance' | 'page', ReadonlySet<string>>
> {
  readonly monitor: ReadonlyMap<string, StoredTarget>;
}

export interface Candidate<T> {
  /** Its id in the files. `spec` has its id on the server. */
  readonly id: string;
  readonly spec: T;
  /** Labels of the values that are missing from the files. */
  readonly asks: readonly string[];
  readonly state: 'ready' | 'exists' | 'incomplete';
}

export interface Candidates {
  readonly monitors: readonly Candidate<FiledMonitor>[];
  readonly channels: readonly Candidate<ChannelInput>[];
}

const VARIABLE = /\$\$\{|\$\{([A-Za-z_]\w*)(?::-([^}]*))?\}/g;

/** The fields that importers write as a number or a variable. */
const NUMBERS: ReadonlySet<string> = new Set(['port', 'threadId']);

/** `typed`: what the user entered, by label. */
export function candidatesOf(
  source: Source,
  existing: Existing,
  typed: ReadonlyMap<string, string>,
): Candidates {
  function candidateOf<T>(of: 'monitor' | 'channel', id: string, written: T): Candidate<T> {
    const asks = new Set<string>();
    const ask = (label: string): string => {
      asks.add(label);
      return typed.get(label) ?? '';
    };
    const fill = (key: string, value: unknown): unknown => {
      if (typeof value === 'string' && source.hasVariables === true) {
        const text = value.replace(VARIABLE, (whole, name?: string, fallback?: string) =>
          name === undefined ? '${' : (fallback ?? (ask(name) || whole)),
        );
        return NUMBERS.has(key) && /^\d+$/.test(text) ? Number(text) : text;
      }
      if (typeof value !== 'object' || value === null || !('secretRef' in value)) return value;
      const name = String(value.secretRef);
      const secret = source.secretOf?.(of, id, name) ?? ask(`${name} of ${id}`);
      return of === 'monitor' ? { secret } : secret;
    };
    const spec = JSON.parse(JSON.stringify(written), fill) as T;
    const isComplete = [...asks].every((label) => (typed.get(label) ?? '') !== '');
    return { id, spec, asks: [...asks], state: isComplete ? 'ready' : 'incomplete' };
  }
  const filled = source.imported.monitors.map((one) => candidateOf('monitor', one.id ?? '', one));
  const places = placeMonitors(
    filled.map(({ spec }) => spec),
    existing.monitor,
  );
  const placeOf = (id: string): string => places.get(id) ?? id;
  return {
    monitors: filled.map((one) => {
      const { members } = one.spec;
      const id = placeOf(one.id);
      const spec = {
        ...one.spec,
        id,
        ...(Array.isArray(members) && { members: members.map(placeOf) }),
      };
      return { ...one, spec, ...(existing.monitor.has(id) && EXISTS) };
    }),
    channels: source.imported.channels.map((spec) =>
      existing.channel.has(spec.id)
        ? { id: spec.id, spec, ...EXISTS }
        : candidateOf('channel', spec.id, spec),
    ),
  };
}

const EXISTS = { asks: [], state: 'exists' } as const;

const serverIdOf = ({ id, spec }: Candidate<FiledMonitor>): string => spec.id ?? id;

/** The status pages that do not exist yet, with their monitors by the ids on the server. */
export function pagesOf(
  { imported }: Source,
  { monitors }: Candidates,
  existing: Existing,
): StatusPage[] {
  const places = new Map(monitors.map((one) => [one.id, serverIdOf(one)]));
  const place = (key: string, value: unknown): unknown =>
    key === 'monitors' && Array.isArray(value)
      ? value.map((id: string) => places.get(id) ?? id)
      : value;
  return imported.statusPages
    .filter(({ id }) => !existing.page.has(id))
    .map((page) => JSON.parse(JSON.stringify(page), place) as StatusPage);
}

/** The body of `POST /v1/apply`. A separate owner protects it from `apply --prune` of a monitors file. */
export function planOf(
  { imported }: Source,
  { monitors: chosen, channels }: Candidates,
  existing: Existing,
): PlanInput {
  const notified = new Set([...existing.channel, ...channels.map(({ id }) => id)]);
  const monitors = narrowMembers(chosen, existing);
  const windows = [
    ...imported.maintenance.flatMap((window) => narrowed(window, monitors)),
    ...monitors.flatMap((one) => {
      const id = serverIdOf(one);
      return (one.spec.maintenance ?? []).map((window) => ({
        ...window,
        id,
        selector: { monitors: [id] },
      }));
    }),
  ];
  const taken = new Set(existing.maintenance);
  return {
    owner: IMPORT_OWNER,
    defaults: imported.defaults,
    channels: channels.map(({ spec }) => spec),
    monitors: monitors.map(({ spec: { maintenance: _own, alerts, ...spec } }) => {
      const kept = alerts?.filter(({ notify }) => notified.has(notify)) ?? [];
      // An empty list would disable notifications, even for channels added later. A composite leaves them to its members.
      return kept.length === 0 && spec.members === undefined ? spec : { ...spec, alerts: kept };
    }),
    ...(windows.length === 0
      ? {}
      : { maintenance: windows.map((one) => ({ ...one, id: freeId(one.id, taken) })) }),
  };
}

/** A composite can name only the monitors that are imported with it, or exist. */
function narrowMembers(chosen: Candidates['monitors'], existing: Existing): Candidates['monitors'] {
  const known = new Set([...existing.monitor.keys(), ...chosen.map(serverIdOf)]);
  return chosen.flatMap((one) => {
    if (!Array.isArray(one.spec.members)) return one;
    const members = one.spec.members.filter((id) => known.has(id));
    return members.length === 0 ? [] : { ...one, spec: { ...one.spec, members } };
  });
}

/** An imported window for "all monitors" must not mute existing ones. */
function narrowed(window: MaintenanceInput, chosen: Candidates['monitors']): MaintenanceInput[] {
  const own = chosen
    .filter(({ id }) => window.selector.monitors?.includes(id) ?? true)
    .map(serverIdOf);
  return selectorBatches(own).map((monitors) => ({
    ...window,
    selector: { ...window.selector, monitors },
  }));
}

/** A one-off check for the monitor. Null if it is paused, or no agent probes it. */
export function trialOf(spec: FiledMonitor): object | null {
  if (spec.enabled === false || checkKindOf(spec).isPushed === true) return null;
  // With most tools' timeouts, each target that hangs would hold up the import for a minute.
  return { ...testedFields(spec), timeout: undefined, retries: 0 };
}
