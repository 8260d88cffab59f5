/** The errors of each operation, which follow from what it takes. */
import { ERROR_CATALOGUE } from '@trustmonitor/protocol';
import { STATUS_CODES } from 'node:http';
import type { Operation } from './operation.ts';

export function listErrors(
  method: string,
  { parameters = [], requestBody, security }: Operation,
): number[] {
  const [isWrite, needsToken] = [method !== 'get', security?.length !== 0];
  const hasInput = isWrite || parameters.length > 0;
  const applies: Readonly<Record<number, boolean>> = {
    400: hasInput,
    401: needsToken || isWrite,
    403: needsToken || isWrite,
    404: true,
    409: isWrite,
    412: isWrite,
    413: requestBody !== undefined,
    422: hasInput,
    428: method === 'patch' && parameters.some(({ name }) => name === 'if-match'),
    429: true,
    503: true,
  };
  return Object.keys(applies)
    .map(Number)
    .filter((status) => applies[status]);
}

export function describeError(status: number): string {
  const codes = Object.entries(ERROR_CATALOGUE).flatMap(([code, { http }]) =>
    http === status ? code : [],
  );
  return `${STATUS_CODES[status] ?? ''}: ${codes.join(', ')}`;
}
