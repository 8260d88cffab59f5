/** Turns a monitor from a monitors file into a one-off check. */
import { CheckInput, completeMonitor, TrustMonitorError } from '@trustmonitor/protocol';
import type { Context } from '../../context.ts';
import { loadOrReport } from '../apply/send.ts';

/** Prints errors and returns null for an invalid file. `id` selects one of several monitors. */
export async function checkFrom(
  path: string,
  id: string | undefined,
  context: Context,
): Promise<CheckInput | null> {
  const loaded = await loadOrReport(path, context);
  if (loaded === null) return null;
  const { monitors, defaults } = loaded.body;
  const named = monitors.map((monitor) => ({ id: completeMonitor(monitor, defaults).id, monitor }));
  const found = id === undefined ? named : named.filter((one) => one.id === id);
  const [first, second] = found;
  if (first === undefined || second !== undefined) {
    const what =
      id === undefined ? `${path} has ${named.length} monitors` : `no monitor ${id} in ${path}`;
    throw new TrustMonitorError('input.malformed', what, {
      where: path,
      hint: `name one of them: ${named.map((one) => one.id).join(', ')}`,
    });
  }
  // Scheduling fields do not apply to a one-off check.
  const whole = { ...defaults, ...first.monitor };
  const asked = Object.entries(whole).filter(([name]) =>
    Object.hasOwn(CheckInput.properties, name),
  );
  return Object.fromEntries(asked) as CheckInput;
}
