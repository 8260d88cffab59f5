/**
 * One pass: makes the owner's monitors follow what is deployed.
 *
 *     present -- its object is gone --> missing -- up after the grace time --> removed
 *        ^------- its object is back ------'
 *
 * An object with `discover: false` is retired on purpose, so its monitors are also paused, and page nobody.
 *
 * `missing` is a label of the monitor, so a restart forgets nothing. A pass starts from a complete
 * reading of the source, or not at all.
 */
import { route } from '@trustmonitor/client';
import { BulkResult, isTrustMonitorError, MonitorResource } from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { originOf, type Outcome, type Snapshot, type Source } from './source.ts';
import {
  findMonitors,
  isLeftOut,
  MISSING,
  ORIGIN,
  type Findings,
  type Remark,
  type Wanted,
} from './wanted.ts';
import { isRefusal, takenText, writeMonitors } from './write.ts';

/** Set where labels pause the monitor, to tell that from a person's pause. */
const PAUSED = 'discovery-paused';
/** Of a selector. */
const MAX_SELECTED = 50;

export interface Rules {
  readonly owner: string;
  readonly all: boolean;
  readonly graceMs: number;
}

export interface Pass {
  readonly outcomes: Outcome[];
  /** What holds now and needs attention. */
  readonly conditions: string[];
}

type Stored = ReadonlyMap<string, MonitorResource>;

export class Reconciler {
  readonly #source: Source;
  readonly #rules: Rules;
  readonly #say: (text: string) => void;
  /** By id, the inputs that the server has accepted, with the revisions that hold them. */
  #settled = new Map<string, string>();

  constructor(source: Source, rules: Rules, say: (text: string) => void) {
    this.#source = source;
    this.#rules = rules;
    this.#say = say;
  }

  async pass(api: ApiClient, cached: Snapshot): Promise<Pass> {
    const { all, graceMs } = this.#rules;
    const before = await this.#list(api);
    // A watch may be behind, so only a new listing can justify a removal.
    const due = [...before.values()].filter((monitor) => isDue(monitor, graceMs));
    const snapshot = due.length > 0 ? await this.#source.read(true) : cached;
    const found = findMonitors(snapshot.objects, {
      prefix: this.#source.prefix,
      all,
      stored: before,
    });
    const { problems, stored } = await this.#write(api, found, before);
    const gone = goneOf(stored, { ...found, problems }, snapshot);
    const isKept = ({ id, labels }: MonitorResource) => MISSING in labels && !gone.has(id);
    await mark(api, [...stored.values()].filter(isKept), { [MISSING]: null });
    await this.#pauseLeftOut(api, [...gone.values()], snapshot);
    const waiting = await this.#retire(api, [...gone.values()], new Set(due.map(({ id }) => id)));
    const remarks = [...problems, ...found.notes].map(
      ({ object, text }) => `${originOf(object)}: ${text}`,
    );
    return {
      outcomes: outcomesOf(snapshot, problems, stored),
      conditions: [...remarks, ...waiting],
    };
  }

  async #list(api: ApiClient): Promise<Stored> {
    const monitors = await api.list('/v1/monitors', MonitorResource, { owner: this.#rules.owner });
    return new Map(monitors.map((monitor) => [monitor.id, monitor]));
  }

  async #write(api: ApiClient, found: Findings, before: Stored) {
    const isForeign = ({ id }: Wanted) => before.has(id) && !before.get(id)?.labels[ORIGIN];
    const taken = found.wanted.filter(isForeign);
    const wanted = found.wanted
      .filter((one) => !isForeign(one))
      .map((one) => withPause(one, before.get(one.id)));
    const keyOf = ({ id, input }: Wanted, stored: Stored) =>
      JSON.stringify([stored.get(id)?.revision, input]);
    const due = wanted.filter((one) => this.#settled.get(one.id) !== keyOf(one, before));
    const { changes, problems } = await writeMonitors(api, this.#rules.owner, due);
    const changed = changes.filter(({ action }) => action !== 'unchanged');
    for (const { id, action } of changed) this.#say(`${action}d ${id}`);
    // A changed one is compared once more, in case somebody edits it before the next listing.
    const unsettled = new Set(due.map(({ id }) => id));
    for (const { id, action } of changes) if (action === 'unchanged') unsettled.delete(id);
    const settled = wanted.filter(({ id }) => !unsettled.has(id));
    this.#settled = new Map(settled.map((one) => [one.id, keyOf(one, before)]));
    return {
      stored: changed.length > 0 ? await this.#list(api) : before,
      problems: [
        ...found.problems,
        ...taken.map((one) => ({ object: one.object, text: takenText(one) })),
        ...problems,
      ],
    };
  }

  async #pauseLeftOut(
    api: ApiClient,
    gone: readonly MonitorResource[],
    { objects }: Snapshot,
  ): Promise<void> {
    const origins = objects.filter((one) => isLeftOut(one, this.#source.prefix)).map(originOf);
    const running = gone.filter(
      ({ enabled, labels }) => enabled && origins.includes(labels[ORIGIN] ?? ''),
    );
    await mark(api, running, { [PAUSED]: 'true' });
    await editAll(api, running, { action: 'pause' });
    for (const { id } of running) this.#say(`paused ${id}`);
  }

  /** Returns why each of the remaining monitors stays. */
  async #retire(
    api: ApiClient,
    gone: readonly MonitorResource[],
    due: ReadonlySet<string>,
  ): Promise<string[]> {
    const unmarked = gone.filter(({ labels }) => !(MISSING in labels));
    await mark(api, unmarked, { [MISSING]: 'true' });
    const waiting: string[] = [];
    for (const monitor of gone) {
      const { id, labels } = monitor;
      const why = due.has(id) ? await remove(api, id) : whyKept(monitor);
      if (why === null) this.#say(`removed ${id}`);
      else waiting.push(`${id} is missing from ${labels[ORIGIN] ?? ''}, and stays: ${why}`);
    }
    return waiting;
  }
}

/** A monitor that a person has paused stays paused. */
function withPause(one: Wanted, stored: MonitorResource | undefined): Wanted {
  const { input } = one;
  if (input.enabled === false) {
    return { ...one, input: { ...input, labels: { ...input.labels, [PAUSED]: 'true' } } };
  }
  const isByHand = stored?.enabled === false && !(PAUSED in stored.labels);
  return isByHand ? { ...one, input: { ...input, enabled: false } } : one;
}

/** The discovered monitors that no object asks for, and none might. */
function goneOf(stored: Stored, { wanted, problems }: Findings, { unserved }: Snapshot): Stored {
  const ids = new Set(wanted.map(({ id }) => id));
  const faulty = new Set(problems.map(({ object }) => originOf(object)));
  const isGone = ([id, { labels }]: [string, MonitorResource]): boolean => {
    const origin = labels[ORIGIN];
    if (origin === undefined || ids.has(id) || faulty.has(origin)) return false;
    return !unserved.some((kind) => origin.startsWith(`${kind} `));
  };
  return new Map([...stored].filter(isGone));
}

/** Anything but a settled "up" may be the outage that made the object disappear. */
function isWell({ enabled, verdict, openIncident, flapping }: MonitorResource): boolean {
  if (!enabled) return true;
  return (verdict === 'up' || verdict === 'degraded') && openIncident === null && flapping === null;
}

/**
 * The grace time starts with the revision that marked the monitor, and ends with a check. Both times
 * are the server's, and time without checks removes nothing.
 */
function isDue(monitor: MonitorResource, graceMs: number): boolean {
  const { labels, enabled, lastRoundAt, updatedAt } = monitor;
  const nowMs = enabled ? Date.parse(lastRoundAt ?? updatedAt) : Date.now();
  return MISSING in labels && isWell(monitor) && nowMs - Date.parse(updatedAt) >= graceMs;
}

function whyKept(monitor: MonitorResource): string {
  if (isWell(monitor)) return 'the grace time has not passed';
  return 'it is not up; pause or delete it if the service is retired';
}

type Labels = Record<string, string | null>;

const mark = (api: ApiClient, monitors: readonly MonitorResource[], labels: Labels) =>
  editAll(api, monitors, { action: 'label', labels });

async function editAll(
  api: ApiClient,
  monitors: readonly MonitorResource[],
  edit: { readonly action: 'label'; readonly labels: Labels } | { readonly action: 'pause' },
): Promise<void> {
  for (let i = 0; i < monitors.length; i += MAX_SELECTED) {
    const match = { monitors: monitors.slice(i, i + MAX_SELECTED).map(({ id }) => id) };
    await api.post('/v1/bulk', BulkResult, { match, ...edit, includeOwned: true });
  }
}

/** Returns why the server refuses, if it does. */
async function remove(api: ApiClient, id: string): Promise<string | null> {
  try {
    // The listing is older than the last reading of the source.
    const monitor = await api.get(route('/v1/monitors/{id}', { id }), MonitorResource);
    if (!isWell(monitor)) return whyKept(monitor);
    await api.delete(route('/v1/monitors/{id}', { id }));
    return null;
  } catch (error) {
    if (isTrustMonitorError(error, 'not_found')) return null;
    if (isRefusal(error)) return error.message;
    throw error;
  }
}

function outcomesOf({ objects }: Snapshot, problems: readonly Remark[], stored: Stored): Outcome[] {
  const outcomes = new Map(
    objects.map((object) => [
      originOf(object),
      { object, problems: [] as string[], monitors: [] as MonitorResource[] },
    ]),
  );
  for (const { object, text } of problems) outcomes.get(originOf(object))?.problems.push(text);
  for (const one of stored.values()) outcomes.get(one.labels[ORIGIN] ?? '')?.monitors.push(one);
  return [...outcomes.values()];
}
