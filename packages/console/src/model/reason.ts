/** Short failure reasons for lists. */
import { capitalised } from './words.ts';

/** Reason phrases of common error statuses (RFC 9110). */
const STATUSES: Readonly<Record<string, string>> = {
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  408: 'Request Timeout',
  410: 'Gone',
  429: 'Too Many Requests',
  500: 'Internal Server Error',
  502: 'Bad Gateway',
  503: 'Service Unavailable',
  504: 'Gateway Timeout',
};

/**
 * Shortens an incident's reason: `an unexpected 5xx status (expected status < 400, but the status was
 * 500)` is `HTTP 500 Internal Server Error`, and `the connection was refused` is `Connection was
 * refused`.
 */
export function shortReason(reason: string): string {
  const status = /\bthe status was (\d{3})\b/.exec(reason)?.[1];
  if (status !== undefined) return `HTTP ${status} ${STATUSES[status] ?? ''}`.trimEnd();
  const [words = ''] = reason.split(' (');
  return capitalised(words.replace(/^(?:the|an?) /, ''));
}
