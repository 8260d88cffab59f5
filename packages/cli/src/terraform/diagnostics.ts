/** Words errors for Terraform, which shows the line of the attribute that they point at. */
import { fieldName, parsePointer, type Path } from '@trustmonitor/import/monitors-file';
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { SEVERITY, type Diagnostic, type Step } from './messages.ts';
import { listKeys, snakeCase, type Field, type ResourceType } from './schema.ts';

export const warn = (summary: string, detail: string): Diagnostic => ({
  severity: SEVERITY.warning,
  summary,
  detail,
});

export function describeFault(fields: readonly Field[], path: Path, what: string): Diagnostic {
  const names = new Map([
    ...fields
      .flatMap(({ schema }) => listKeys(schema))
      .map((key) => [key, snakeCase(key)] as const),
    ...fields.map(({ key, name }) => [key, name] as const),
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

export function describeError({ kind, fields }: ResourceType, error: unknown): Diagnostic[] {
  if (!isTrustMonitorError(error)) throw error;
  const { message, hint = '' } = error;
  const faults = error.fields.flatMap(({ pointer, detail }) => {
    const [section, , ...path] = parsePointer(pointer);
    return section === kind.planKey
      ? describeFault(fields, path, `${detail}\n\n${hint}`.trim())
      : [];
  });
  return faults.length > 0
    ? faults
    : [{ severity: SEVERITY.error, summary: message, detail: hint }];
}
