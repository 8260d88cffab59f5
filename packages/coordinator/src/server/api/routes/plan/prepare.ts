/** Validates a plan, and reports all its errors together. */
import {
  TrustMonitorError,
  completeRouting,
  completeSlo,
  isTrustMonitorError,
  type ChannelInput,
  type FieldError,
  type MaintenanceInput,
  type MaintenanceWindow,
  type PlanInput,
  type Slo,
} from '@trustmonitor/protocol';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { sealChannel } from '../../../../alerts/channels/channels.ts';
import { faultyDependencies } from '../../../../alerts/dependencies.ts';
import { exists, prepareWindow } from '../../../../maintenance/windows.ts';
import { ownerOf } from '../../../../monitors/ownership.ts';
import type { PreparedPlan } from '../../../../monitors/apply.ts';
import { requireKept, type PreparedMonitor } from '../../../../monitors/monitor-secrets.ts';
import { prepareMonitor, requireChannels, storedOf } from '../../../../monitors/monitors.ts';
import { selectOwnedBeside } from '../../../../monitors/ownership-table.ts';
import { requireSloChannels } from '../../../../slo/write.ts';
import { selectChannel, selectChannels, type StoredChannel } from '../../../../store/channels.ts';
import type { Queryable } from '../../../../store/database.ts';
import type { ApiContext } from '../../context.ts';
import { requireNamedChannels } from '../routing.ts';
import { requireWithin } from './body.ts';
import { invalidInput } from '../../../errors.ts';
import { partsOf } from '../../../../monitors/parts.ts';

/** Completes maintenance windows. Throws one `input.invalid` with the errors of all. */
export function prepareWindows(
  inputs: readonly MaintenanceInput[],
  nowMs: number,
): MaintenanceWindow[] {
  const faults: FieldError[] = [];
  const ids = new Set<string>();
  const windows = prepareEach(inputs, '/maintenance', faults, (input) => {
    if (ids.has(input.id)) throw exists(input.id, '/id', null);
    ids.add(input.id);
    return prepareWindow(input, nowMs);
  });
  requireNoFaults(faults);
  return windows;
}

/** `slos` is null if the plan omits them. */
type WholePlan = PreparedPlan & { readonly slos: readonly Slo[] | null };

/** Prepares every monitor and SLO, and reports all errors together. */
export async function preparePlan(
  body: PlanInput,
  context: ApiContext,
  onChecked: (done: number) => void = () => undefined,
): Promise<WholePlan> {
  requireWithin(body, context.settings.apiLimits);
  const { prune = false, takeOver = false } = body;
  const channels = [...(await selectChannels(context.database)), ...(body.channels ?? [])];
  const faults: FieldError[] = await faultsOfChannels(body.channels ?? [], context);
  const monitorIds = new Set<string>();
  const monitors: PreparedMonitor[] = [];
  const prepareOne = (input: PlanInput['monitors'][number]): PreparedMonitor => {
    const monitor = prepareMonitor(input, body.defaults ?? {}, context.keyRings.members);
    requireChannels(monitor, channels);
    requireNewId(monitor.definition, monitorIds, 'monitors');
    return monitor;
  };
  let checked = 0;
  for (const part of partsOf(body.monitors)) {
    monitors.push(...prepareEach(part, '/monitors', faults, prepareOne, checked));
    checked += part.length;
    onChecked(checked);
    // Yield, so that rounds keep running.
    await nextTurn();
  }
  const sloIds = new Set<string>();
  const slos = prepareEach(body.slos ?? [], '/slos', faults, (input) => {
    const slo = completeSlo(input);
    requireSloChannels(slo, channels);
    requireNewId(slo, sloIds, 'objectives');
    return slo;
  });
  faults.push(...faultsOfRouting(body, channels));
  // These checks need every monitor, at its position in the plan.
  if (monitors.length === body.monitors.length) {
    faults.push(...(await faultsOfDependencies(monitors, body, context.database)));
    faults.push(...(await faultsOfSecrets(monitors, context.database)));
  }
  requireNoFaults(faults);
  const owner = ownerOf(body);
  return { owner, prune, takeOver, monitors, slos: body.slos === undefined ? null : slos };
}

/** A trial run: channels are sealed again when they are written. */
async function faultsOfChannels(
  channels: readonly ChannelInput[],
  { database, secretBox }: ApiContext,
): Promise<FieldError[]> {
  const stored = new Map<string, StoredChannel | null>();
  for (const { id } of channels) stored.set(id, await selectChannel(database, id));
  const ids = new Set<string>();
  const faults: FieldError[] = [];
  prepareEach(channels, '/channels', faults, (channel) => {
    requireNewId(channel, ids, 'channels');
    return sealChannel(channel, stored.get(channel.id) ?? null, secretBox);
  });
  return faults;
}

/** A trial run: the routing is completed again when it is written. */
function faultsOfRouting(
  { routing }: PlanInput,
  channels: readonly { readonly id: string }[],
): FieldError[] {
  if (routing === undefined) return [];
  try {
    completeRouting(routing);
    requireNamedChannels(routing, channels, '');
    return [];
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    return faultsOf(error, '/routing');
  }
}

function prepareEach<Input, Prepared>(
  inputs: readonly Input[],
  pointer: string,
  faults: FieldError[],
  prepare: (input: Input) => Prepared,
  first = 0,
): Prepared[] {
  return inputs.flatMap((input, i) => {
    try {
      return [prepare(input)];
    } catch (error) {
      if (!isTrustMonitorError(error)) throw error;
      faults.push(...faultsOf(error, `${pointer}/${first + i}`));
      return [];
    }
  });
}

/** Checks the plan as a whole, since its monitors may depend on each other. */
async function faultsOfDependencies(
  prepared: readonly PreparedMonitor[],
  plan: PlanInput,
  db: Queryable,
): Promise<FieldError[]> {
  const written = prepared.map(({ definition }) => definition);
  const ids = written.map(({ id }) => id);
  const removed = plan.prune === true ? await selectOwnedBeside(db, ownerOf(plan), ids) : [];
  const faults = await faultyDependencies(db, { written, removed });
  return faults.map(({ monitor, pointer, detail }) => ({
    pointer: `/monitors/${ids.indexOf(monitor)}${pointer}`,
    detail,
  }));
}

/** Checked here to report pointers into the plan, and again on write. */
async function faultsOfSecrets(
  prepared: readonly PreparedMonitor[],
  db: Queryable,
): Promise<FieldError[]> {
  const faults: FieldError[] = [];
  let first = 0;
  for (const part of partsOf(prepared)) {
    const stored = await storedOf(db, part);
    const check = (monitor: PreparedMonitor) =>
      requireKept(monitor, stored.get(monitor.definition.id) ?? null);
    prepareEach(part, '/monitors', faults, check, first);
    first += part.length;
  }
  return faults;
}

function requireNoFaults(fields: readonly FieldError[]): void {
  const [first] = fields;
  if (first !== undefined) throw new TrustMonitorError('input.invalid', first.detail, { fields });
}

function requireNewId({ id }: { readonly id: string }, before: Set<string>, what: string): void {
  if (before.has(id)) throw invalidInput('/id', `two ${what} have the id ${id}`);
  before.add(id);
}

export function faultsOf(error: TrustMonitorError, prefix: string): FieldError[] {
  const hint = error.hint === undefined ? '' : `. ${error.hint}`;
  if (error.fields.length === 0) {
    return [{ pointer: prefix + (error.where ?? ''), detail: error.message + hint }];
  }
  return error.fields.map(({ pointer, detail }) => ({
    pointer: prefix + pointer,
    detail: detail + hint,
  }));
}
