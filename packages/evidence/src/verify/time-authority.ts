/** A clock outside of the network: RFC 3161 time-stamps by authorities that the reader has pinned. */
import { formatDuration, parseTimestamp, type LogTimestamp } from '@trustmonitor/protocol';
import { decodeBase64 } from '../encoding/base64.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import { parseCheckpoint } from '../log/checkpoint.ts';
import { MAX_CLOCK_SKEW_MS } from '../record/clock-skew-limit.ts';
import { isIncluded, type SignedStatement } from './log-inclusion.ts';
import {
  CheckFailed,
  checked,
  nothingChecked,
  type Checked,
  type VerifyOptions,
} from './checklist.ts';

/** The hourly time-stamp may be the first that an authority answers. */
export const DEFAULT_DELAY_MS = 2 * 3_600_000;

interface Dated extends SignedStatement {
  readonly digest: string;
  readonly predicate: { readonly recordedAt: string };
}

/** Where authorities are pinned, each of `documents` needs a time-stamp by one of them. Gives their names. */
export function checkTimestamps(
  stamps: readonly LogTimestamp[],
  documents: readonly Dated[],
  { authorities, maxStampDelayMs = DEFAULT_DELAY_MS }: VerifyOptions,
): Checked<readonly string[]> {
  for (const stamp of stamps) requireCovered(stamp, documents);
  if (authorities === undefined) {
    return checked([], nothingChecked('no time-stamping authority is pinned'));
  }
  const names = new Set<string>();
  const found = documents.map(({ digest, predicate: { recordedAt } }) => {
    const [earliest] = stamps
      .filter(({ document }) => document === digest)
      .flatMap(
        ({ token, checkpoint }) =>
          authorities(decodeBase64(token, 'a time-stamp'), encodeUtf8(checkpoint)) ?? [],
      )
      .toSorted((a, b) => a.timeMs - b.timeMs);
    if (earliest === undefined) {
      throw new CheckFailed(`no pinned authority has time-stamped the record of ${recordedAt}`);
    }
    names.add(earliest.authority);
    const words = `${new Date(earliest.timeMs).toISOString()} by ${earliest.authority}`;
    const delayMs = earliest.timeMs - parseTimestamp(recordedAt);
    if (delayMs >= -MAX_CLOCK_SKEW_MS && delayMs <= maxStampDelayMs) return words;
    throw new CheckFailed(
      `the record of ${recordedAt} was time-stamped at ${words}, not within ${formatDuration(maxStampDelayMs)} after it`,
    );
  });
  return checked([...names], `time-stamped at ${[...new Set(found)].join(', and ')}`);
}

function requireCovered(
  { document, index, path, checkpoint }: LogTimestamp,
  documents: readonly Dated[],
): void {
  const signed = documents.find(({ digest }) => digest === document);
  if (signed === undefined) throw new CheckFailed(`unexpected time-stamp of ${document}`);
  const { envelope, key } = signed;
  if (!isIncluded(envelope, [key.publicKey], { index, path }, parseCheckpoint(checkpoint))) {
    throw new CheckFailed(`${document} is not leaf ${index} of the time-stamped checkpoint`);
  }
}
