/** Builders and readers of errors that several folders share. */
import { TrustMonitorError } from '@trustmonitor/protocol';

export const errorText = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

/** `fetch` reports only "fetch failed"; its cause has the reason. */
export function fetchErrorText(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return (error.cause instanceof Error && error.cause.message) || error.message;
}

export const tooLarge = (where: string, message: string, hint: string): TrustMonitorError =>
  new TrustMonitorError('input.too_large', message, { where, hint });
