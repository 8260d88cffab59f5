/** A monitor's `warn`: assertions that raise a warning instead of failing the check. */
import { parseAssertion } from '../check-definitions/assertion-text.ts';
import { checkKindOf } from '../check-definitions/check.ts';
import { takesSubject } from '../check-definitions/kind.ts';
import type { MonitorDefaults, MonitorInput } from './monitor-input.ts';
import type { Monitor } from './monitor.ts';
import { isTrafficAssertion } from '../assertions/traffic-assertion.ts';
import { badField } from '../parsing/bad-field.ts';

/** As with assertions, inherited lines that do not apply to the monitor are dropped. */
export function completeWarn(
  input: MonitorInput,
  settings: MonitorDefaults,
): Pick<Monitor, 'warn'> {
  const kind = checkKindOf(input);
  const warn = (settings.warn ?? []).flatMap((written, i) => {
    const pointer = `/warn/${i}`;
    if (isTrafficAssertion(written)) {
      throw badField(pointer, 'is about traffic, and warns already: write it under assertions');
    }
    const line = typeof written === 'string' ? parseAssertion(written, pointer) : written;
    if (input.expect !== 'down' && takesSubject(kind, line.subject, input.warn === undefined))
      return [line];
    if (input.warn === undefined) return [];
    const whom =
      input.expect === 'down' ? 'a target that is expected down' : `a monitor of type ${kind.type}`;
    throw badField(pointer, `cannot be asked of ${whom}`);
  });
  return warn.length === 0 ? {} : { warn };
}
