/**
 * Markers count a monitor's records and reports in the log. Leaves show only digests, which hide the monitor. With
 * the salt, an auditor can compute each digest and confirm that none is missing.
 */
import { canonicalBytes } from '../canonical.ts';
import { digestOf } from '../digest.ts';
import { encodeUtf8 } from '../encoding/text.ts';

/** `number` counts from 1. */
export const markerPayload = (monitor: string, salt: string, number: number): Uint8Array =>
  canonicalBytes({ monitor, number, salt });

/** How the monitor's rules commit to the salt without showing it. */
export const saltDigestOf = (salt: string): string => digestOf(encodeUtf8(salt));
