/** Turns a written monitor into the one-off check that gives the same verdict. */
import { CheckInput } from './checks.ts';
import { checkKindOf, takesPings } from '../check-definitions/check.ts';
import { completeMonitor } from '../monitors/complete-monitor.ts';
import { formatDuration } from '../values/duration.ts';
import { FIELD_ROWS, MONITOR_FIELDS, usesField } from '../monitors/fields-and-defaults.ts';
import type { MonitorDefaults, MonitorInput } from '../monitors/monitor-input.ts';
import { pickBy } from '../values/objects.ts';
import { isTrafficAssertion } from '../assertions/traffic-assertion.ts';
import { given, type Fields } from '../check-definitions/written-fields.ts';
import { badField } from '../parsing/bad-field.ts';

/** Those of the fields that a one-off check takes. */
export const testedFields = (fields: Fields): Fields =>
  pickBy(fields, (_value, name) => Object.hasOwn(CheckInput.properties, name));

/** Throws `input.invalid` for an invalid monitor, and for one that no agent probes. */
export function testRunOf(input: MonitorInput, defaults: MonitorDefaults = {}): CheckInput {
  const kind = checkKindOf(input);
  if (kind.isPushed === true) {
    const why = takesPings(input) ? 'its job reports to the ping URL' : 'test its members instead';
    throw badField('/type', `${kind.type} has no test run: ${why}`);
  }
  const monitor = completeMonitor(input, defaults);
  // A default may apply in part or not at all, so it is read back from the complete monitor.
  const inherited = FIELD_ROWS.filter(
    ([name]) => name in defaults && !(name in input) && usesField(kind, name),
  ).map(([name, { written }]) => [name, written ? written(monitor) : (defaults as Fields)[name]]);
  const whole = { ...Object.fromEntries(inherited), ...input } as MonitorInput;
  // A short interval lowers the default timeout.
  const timeout = formatDuration(monitor.check.timeoutMs);
  const usual = kind.defaultTimeout ?? MONITOR_FIELDS.timeout.default;
  const isFolded = whole.assertions !== input.assertions;
  return testedFields(
    given({
      ...whole,
      strict: MONITOR_FIELDS.strict.written(monitor),
      timeout: whole.timeout ?? (timeout === usual ? null : timeout),
      assertions: whole.assertions?.filter((assertion) => !isTrafficAssertion(assertion)),
      expected_status: isFolded ? null : whole.expected_status,
    }),
  );
}
