/** Completes a monitor from user input, and validates it as far as possible offline. */
import {
  aboutField,
  INPUT_LIMITS,
  TrustMonitorError,
  assertionPlaces,
  completeMonitorWithSecrets,
  isTrustMonitorError,
  monitorParser,
  readByFirstNames,
  type CompletedMonitor,
  type MonitorDefaults,
  type MonitorInput,
} from '@trustmonitor/protocol';
import { validateAssertion, validateCheck } from './check.ts';
import { validateClientKeys } from './client-keys.ts';
import { validateSteps } from './steps.ts';
import { validateValues } from './values.ts';
import { writtenAt } from './written-at.ts';

/** Half of the broker's default message limit, leaving room for escaping and the rest of the job. */
const MAX_DEFINITION_BYTES = INPUT_LIMITS['check-bytes'].value;

/** Error pointers refer to the input, not to the completed monitor. */
export function validateMonitor(input: MonitorInput, defaults: MonitorDefaults): CompletedMonitor {
  return readByFirstNames(input, (renamed) => validate(renamed, defaults));
}

function validate(input: MonitorInput, defaults: MonitorDefaults): CompletedMonitor {
  const completed = completeMonitorWithSecrets(input, defaults);
  try {
    // Agents validate against this schema too.
    monitorParser.parse(completed.monitor, 'the monitor');
    validateCheck(completed.monitor.check);
    validateClientKeys(completed.monitor.check, (name) => completed.secrets[name]);
    validateSteps(completed.monitor.check, completed.secrets);
    completed.monitor.warn?.forEach((line, i) => validateAssertion(line, `/warn/${i}`));
  } catch (error) {
    throw isTrustMonitorError(error) ? asWritten(error, input, defaults) : error;
  }
  validateValues(completed.monitor.values);
  requireSendable(completed);
  return completed;
}

function asWritten(
  error: TrustMonitorError,
  input: MonitorInput,
  defaults: MonitorDefaults,
): TrustMonitorError {
  const places = assertionPlaces(input, defaults);
  const fields = error.fields.map((field) => ({
    ...field,
    pointer: writtenAt(field.pointer, places, input.steps),
  }));
  const [first] = fields;
  const message = first?.pointer
    ? aboutField(first.pointer, first.detail)
    : (first?.detail ?? error.parts);
  const code = error.code === 'assertion.invalid' ? error.code : 'input.invalid';
  return new TrustMonitorError(code, message, { fields, where: first?.pointer, cause: error });
}

function requireSendable({ monitor, secrets }: CompletedMonitor): void {
  const bytes = Buffer.byteLength(JSON.stringify([monitor.check, monitor.warn, secrets]));
  if (bytes <= MAX_DEFINITION_BYTES) return;
  throw new TrustMonitorError(
    'input.too_large',
    `the check has ${bytes} bytes; the limit is ${MAX_DEFINITION_BYTES}`,
    { hint: 'Every job carries the whole check: shorten its body, schemas or certificates.' },
  );
}
