/** Builders and readers of errors that several folders share. */
import { TrustMonitorError } from '@trustmonitor/protocol';

export const errorText = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

export const tooLarge = (where: string, message: string, hint: string): TrustMonitorError =>
  new TrustMonitorError('input.too_large', message, { where, hint });
