/** What changed since the monitor was last up. */
import type { Phase, Result } from '@trustmonitor/protocol';

/** The part of a result that is compared. */
export type Seen = Pick<Result, 'region' | 'response' | 'phases'>;

/** A phase is reported if it takes three times as long and a tenth of a second more. */
const SLOWER_TIMES = 3;
export const SLOWER_BY_US = 100_000;
const MAX_LISTED = 8;

export const PHASE_WORDS: Readonly<Record<Phase, string>> = {
  resolveUs: 'resolving the name',
  connectUs: 'connecting',
  tlsUs: 'the TLS handshake',
  processingUs: 'the first byte of the answer',
  transferUs: 'the rest of the answer',
};

export const PHASE_NAMES = Object.keys(PHASE_WORDS) as readonly Phase[];

export const isPhaseSlower = (beforeUs: number, nowUs: number): boolean =>
  nowUs >= beforeUs * SLOWER_TIMES && nowUs - beforeUs >= SLOWER_BY_US;

/**
 * Describes each change once with its regions, most regions first. A region is compared with its own
 * last result, or else with another region's. `before` and `now` have one entry per region. Values
 * that were not measured are skipped.
 */
export function changesSince(before: readonly Seen[], now: readonly Seen[]): string[] {
  const regionsOf = new Map<string, string[]>();
  for (const seen of now) {
    const last = before.find(({ region }) => region === seen.region) ?? before[0];
    if (last === undefined) return [];
    for (const words of changesOf(last, seen)) {
      regionsOf.set(words, [...(regionsOf.get(words) ?? []), seen.region]);
    }
  }
  return [...regionsOf]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .slice(0, MAX_LISTED)
    .map(([words, regions]) => `${words} (${regions.join(', ')})`);
}

function changesOf(before: Seen, now: Seen): string[] {
  const words: string[] = [];
  const [was, is] = [before.response, now.response];
  if (was !== null && is !== null) {
    // Another of the name's known addresses is not a change.
    if (is.address !== null && was.address !== null && !knows(was, is.address)) {
      words.push(`the address is ${is.address}, was ${was.address}`);
    }
    words.push(...certificateChange(was, is));
    if (is.status !== null && was.status !== null && is.status !== was.status) {
      words.push(`the status is ${is.status}, was ${was.status}`);
    }
    words.push(...bodyChange(was, is));
  }
  return [...words, ...slowerPhases(before, now)];
}

type Observed = NonNullable<Seen['response']>;

const knows = (was: Observed, address: string): boolean =>
  was.address === address || was.addresses.includes(address);

function certificateChange({ certificates: was }: Observed, { certificates: is }: Observed) {
  const [before, now] = [was[0], is[0]];
  if (before === undefined || now === undefined || before.sha256 === now.sha256) return [];
  const until = (at: string): string => at.slice(0, 10);
  const old = `${before.sha256.slice(0, 12)}, until ${until(before.notAfter)}`;
  return [
    `the certificate is ${now.sha256.slice(0, 12)}, until ${until(now.notAfter)}; it was ${old}`,
  ];
}

/** Compares hashes, or sizes if a hash is missing. */
function bodyChange(was: Observed, is: Observed): string[] {
  if (was.bodyBytes === null || is.bodyBytes === null) return [];
  const isSame =
    was.bodySha256 === null || is.bodySha256 === null
      ? was.bodyBytes === is.bodyBytes
      : was.bodySha256 === is.bodySha256;
  return isSame ? [] : [`the body changed: ${is.bodyBytes} bytes, was ${was.bodyBytes}`];
}

function slowerPhases({ phases: was }: Seen, { phases: is }: Seen): string[] {
  return PHASE_NAMES.flatMap((phase) => {
    const [before, now] = [was[phase], is[phase]];
    if (before === null || now === null || !isPhaseSlower(before, now)) return [];
    return [`${PHASE_WORDS[phase]} took ${millis(now)} ms, was ${millis(before)} ms`];
  });
}

const millis = (us: number): number => Math.round(us / 1_000);
