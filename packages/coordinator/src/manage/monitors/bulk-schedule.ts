/** The bulk action `set-schedule`: how often, how long and from where monitors are checked, and what confirms an outage. */
import {
  TrustMonitorError,
  isProbed,
  isTrustMonitorError,
  pickBy,
  writtenMonitor,
  type BulkInput,
} from '@trustmonitor/protocol';
import type { Run } from '../../platform/resources/index.ts';
import type { StoredMonitor } from '../../platform/store/monitors.ts';
import { requireKept, type PreparedMonitor } from './monitor-secrets.ts';
import { prepareMonitor } from './monitors.ts';

/** Validates it like any edit. No region checks a heartbeat or a composite, so those stay as they are. */
export function reschedule(
  stored: StoredMonitor,
  { interval, timeout, regions, confirm }: BulkInput,
  { members, isAdmin }: Pick<Run, 'members' | 'isAdmin'>,
): PreparedMonitor {
  const { definition } = stored;
  if (!isProbed(definition.check)) return { definition, secrets: {} };
  const fields: object = pickBy(
    { interval, timeout, regions, confirm },
    (value) => value !== undefined,
  );
  try {
    const prepared = prepareMonitor({ ...writtenMonitor(definition), ...fields }, {}, members);
    requireKept(prepared, stored, { isAdmin });
    return prepared;
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    const { code, parts, where, hint = 'Choose other values, or leave that monitor out.' } = error;
    throw new TrustMonitorError(code, [`monitor ${definition.id}: `, ...parts], {
      where,
      fields: error.fields,
      hint: `Nothing was changed. ${hint}`,
    });
  }
}
