/** An error in the words of people. Programs get JSON pointers; people write a field as `alerts.0.notify`. */
import { isTrustMonitorError, type TextPart, type TrustMonitorError } from '@trustmonitor/protocol';

interface PlainError {
  readonly message: string;
  readonly where: string | undefined;
  readonly hint: string | undefined;
  readonly faults: readonly { readonly field: string; readonly detail: string }[];
}

/** The place of these errors is a field or a flag, never a file. */
const VALUE_CODES = ['duration.', 'quorum.'];

const fieldOf = (pointer: string): string =>
  pointer
    .split('/')
    .slice(1)
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'))
    .join('.');

/** Whether `place` is a JSON pointer and not the path of a file, which looks the same. */
function isPointer(place: string, error: unknown): boolean {
  if (!isTrustMonitorError(error)) return false;
  const { code, where, fields, cause } = error;
  const isOfValue = VALUE_CODES.some((prefix) => code.startsWith(prefix));
  if (isOfValue && where === place && place.startsWith('/')) return true;
  return fields.some(({ pointer }) => pointer === place) || isPointer(place, cause);
}

/** The user has written no part of an HTTP request, so its name is left out. */
function writeParts(parts: readonly TextPart[]): string {
  const words = parts.map(({ kind, text }, i) => {
    if (kind === 'pointer') return fieldOf(text) || 'it';
    if (kind === 'request') return parts[i + 1]?.text === '/' ? 'the input is not valid: ' : '';
    return text;
  });
  return words.join('');
}

export function toPlainError(error: TrustMonitorError): PlainError {
  const { where = '/', hint, fields } = error;
  return {
    message: writeParts(error.parts),
    where: where === '/' || isPointer(where, error) ? fieldOf(where) || undefined : where,
    hint,
    faults: fields.map(({ pointer, detail, parts }) => ({
      field: fieldOf(pointer),
      detail: parts === undefined ? detail : writeParts(parts),
    })),
  };
}
