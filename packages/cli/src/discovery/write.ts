/** Applies wanted monitors, so that one that the server refuses stops no other. */
import {
  ERROR_CATALOGUE,
  isTrustMonitorError,
  type MonitorChange,
  type TrustMonitorError,
} from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { fieldName, parsePointer } from '@trustmonitor/import/monitors-file';
import type { Remark, Wanted } from './wanted.ts';

export interface Written {
  /** One for each accepted monitor. */
  readonly changes: MonitorChange[];
  readonly problems: Remark[];
}

/** The server objects to what was sent, rather than to the token or the moment. */
export const isRefusal = (error: unknown): error is TrustMonitorError =>
  isTrustMonitorError(error) && [400, 409, 413, 422].includes(ERROR_CATALOGUE[error.code].http);

export async function writeMonitors(
  api: ApiClient,
  owner: string,
  wanted: readonly Wanted[],
): Promise<Written> {
  const written: Written = { changes: [], problems: [] };
  const refuse = ({ object }: Wanted, text: string) => written.problems.push({ object, text });
  const planOf = (some: readonly Wanted[]) => ({ owner, monitors: some.map(({ input }) => input) });

  async function write(some: readonly Wanted[]): Promise<void> {
    if (some.length === 0) return;
    try {
      const { changes } = await api.plan(planOf(some));
      // An apply would adopt a monitor that somebody made by hand, and later remove it.
      const manual = changes.filter((one) => one.action !== 'create' && one.previousOwner === null);
      const manualIds = new Set(manual.map(({ id }) => id));
      const own = changes.filter(({ id }) => !manualIds.has(id));
      const due = new Set(own.filter(({ action }) => action !== 'unchanged').map(({ id }) => id));
      if (due.size > 0) await api.apply(planOf(some.filter(({ id }) => due.has(id))));
      written.changes.push(...own);
      for (const one of some.filter(({ id }) => manualIds.has(id))) refuse(one, takenText(one));
    } catch (error) {
      if (!isRefusal(error)) throw error;
      await isolate(some, error);
    }
  }

  async function isolate(some: readonly Wanted[], error: TrustMonitorError): Promise<void> {
    // Pointers of a refused apply count other monitors, so only a second plan can be trusted.
    const refusal = await api.plan(planOf(some)).then(
      () => null,
      (again: unknown) => (isRefusal(again) ? again : null),
    );
    const blamed = new Set<Wanted>();
    for (const { pointer, detail } of refusal?.fields ?? []) {
      const [section, index, ...path] = parsePointer(pointer);
      const one = section === 'monitors' ? some[Number(index)] : undefined;
      if (one === undefined) continue;
      blamed.add(one);
      refuse(one, `${one.prefix}${fieldName(path)}: ${detail}`);
    }
    if (blamed.size > 0) return write(some.filter((one) => !blamed.has(one)));
    const [only] = some;
    if (only !== undefined && some.length === 1) return void refuse(only, error.message);
    await write(some.slice(0, some.length >> 1));
    return write(some.slice(some.length >> 1));
  }

  await write(wanted);
  return written;
}

export const takenText = ({ id, prefix }: Wanted): string =>
  `the monitor ${id} exists and was not discovered; delete it, or set ${prefix}id`;
