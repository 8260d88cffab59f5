/** Words errors for Terraform, which shows the line of the attribute that they point at. */
import { fieldName, parsePointer, type Path } from '@trustmonitor/import/monitors-file';
import { describeGap, isTrustMonitorError, type GapResource } from '@trustmonitor/protocol';
import { SEVERITY, type Diagnostic, type Step } from './messages.ts';
import { listKeys, snakeCase, type Field } from './schema.ts';

export const warn = (summary: string, detail: string): Diagnostic => ({
  severity: SEVERITY.warning,
  summary,
  detail,
});

const GAP = 'This change has left alerts that reach nobody';

export const explainGap = (gap: GapResource): string => `${describeGap(gap)}.\n\n${gap.remedy}`;
export const warnOfGap = (gap: GapResource): Diagnostic => warn(GAP, explainGap(gap));

/** The gaps that the server names beside its answer to a write. */
export async function collectGaps(
  write: (onGaps: (sentences: string) => void) => Promise<unknown>,
): Promise<Diagnostic[]> {
  const warnings: Diagnostic[] = [];
  await write((sentences) => warnings.push(warn(GAP, sentences)));
  return warnings;
}

export function describeFault(fields: readonly Field[], path: Path, what: string): Diagnostic {
  const names = new Map([
    ...fields
      .flatMap(({ schema }) => listKeys(schema))
      .map((key) => [key, snakeCase(key)] as const),
    ...fields.filter(({ isPlain }) => !isPlain).map(({ key, name }) => [key, name] as const),
  ]);
  const spell = (word: string) => names.get(word) ?? word;
  const detail = what.replaceAll(/\b[a-z\d]+[A-Z]\w*/g, spell);
  const steps = findSteps(fields, path);
  const summary = `Invalid ${fieldName(path.map(spell)) || 'resource'}`;
  return {
    severity: SEVERITY.error,
    summary,
    detail,
    ...(steps.length > 0 && { path: { steps } }),
  };
}

/** Terraform finds lines only down to an attribute, so the summary names the rest. */
function findSteps(fields: readonly Field[], [first, ...rest]: Path): Step[] {
  const field = fields.find(({ key }) => key === first);
  return field === undefined ? [] : [{ name: field.name }, ...findSteps(field.block ?? [], rest)];
}

export function describeError(fields: readonly Field[], error: unknown): Diagnostic[] {
  if (!isTrustMonitorError(error)) throw error;
  const { message, hint = '' } = error;
  const faults = error.fields.map(({ pointer, detail }) =>
    describeFault(fields, parsePointer(pointer), `${detail}\n\n${hint}`.trim()),
  );
  return faults.length > 0
    ? faults
    : [{ severity: SEVERITY.error, summary: message, detail: hint }];
}
