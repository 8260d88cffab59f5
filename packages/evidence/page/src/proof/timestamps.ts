/** The time-stamps of a verified bundle. Anybody can run an authority: only a pinned one proves the time. */
import {
  dayOf,
  decodeBase64,
  encodeUtf8,
  timeOf,
  wasVacuous,
  type Proof,
} from '@trustmonitor/evidence';
import { openTimestamp } from '@trustmonitor/evidence/x509';
import type { LogTimestamp } from '@trustmonitor/protocol';
import { element, markOf, type Mark } from '../dom.ts';

export function timestampsOf(
  stamps: readonly LogTimestamp[],
  { report }: Proof,
  pinning: Node,
): Node {
  const check = report.checks.find(({ code }) => code === 'time.authority');
  const distinct = new Map(stamps.map((stamp) => [stamp.token + stamp.checkpoint, stamp]));
  const lines =
    check === undefined || wasVacuous(check)
      ? [...distinct.values()].map(unpinned)
      : [line('pass', `Verified: ${check.detail}.`)];
  return element(
    'section',
    { id: 'timestamps' },
    element('h2', {}, 'Time-stamps'),
    ...lines,
    pinning,
  );
}

function unpinned({ token, checkpoint }: LogTimestamp): Node {
  try {
    const { timeMs, signer } = openTimestamp(decodeBase64(token), encodeUtf8(checkpoint));
    return line(
      'warn',
      `${dayOf(timeMs)}, ${timeOf(timeMs)} UTC, by “`,
      element('bdi', {}, signer.name.slice(0, 64)),
      '”. The signature is valid; the signer is not verified yet.',
    );
  } catch (error) {
    return line('fail', `Not valid: ${error instanceof Error ? error.message : 'unreadable'}.`);
  }
}

const line = (mark: Mark, ...words: readonly (Node | string)[]): Node =>
  element('p', { class: `stamp ${mark}` }, markOf(mark), element('span', {}, ...words));
