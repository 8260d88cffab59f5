/** Writes each key ring as its difference from the one before. */
import type { RingDifference, SignedRing } from '@trustmonitor/protocol';
import { decodeUtf8, encodeUtf8 } from '../encoding/text.ts';
import { isDifference, openRings } from './expand.ts';

type Edits = RingDifference['edits'];

/** Texts are compared by objects, and what differs by fields, then by the lines and words of a policy. */
const TOKENS = [/\{[^{]*|[^{]+/g, /,[^,]*|[^,]+/g, /\\[^\\]*|[^\\]+/g, / [^ ]*|[^ ]+/g];

/** `before` is the payload that precedes the first, which otherwise stays as it is. Throws as `openRings` does. */
export function shrinkRings(rings: readonly SignedRing[], before?: Uint8Array): SignedRing[] {
  if (rings.slice(before === undefined ? 1 : 0).every(isDifference)) return [...rings];
  const small: SignedRing[] = [];
  let previous = before;
  for (const { signed, payload } of openRings(rings, before)) {
    if (previous === undefined || isDifference(signed)) small.push(signed);
    else {
      const edits: Edits = [];
      compare(decodeUtf8(previous), decodeUtf8(payload), 0, edits);
      // A copy, because a part of a string keeps all of it in memory.
      small.push({
        edits: JSON.parse(JSON.stringify(edits)) as Edits,
        signatures: signed.signatures,
      });
    }
    previous = payload;
  }
  return small;
}

function compare(before: string, after: string, level: number, edits: Edits): void {
  const token = TOKENS[level];
  if (token === undefined) {
    append(edits, -encodeUtf8(before).length);
    append(edits, after);
    return;
  }
  const [old, now] = [before.match(token) ?? [], after.match(token) ?? []];
  for (let i = 0, j = 0; i < old.length || j < now.length;) {
    const start = i;
    for (; i < old.length && old[i] === now[j]; i++) j++;
    append(edits, encodeUtf8(old.slice(start, i).join('')).length);
    const [nextI, nextJ] = findCommon(old, now, i, j);
    compare(old.slice(i, nextI).join(''), now.slice(j, nextJ).join(''), level + 1, edits);
    [i, j] = [nextI, nextJ];
  }
}

/** The places of the nearest token that both have from `i` and `j` on, or else their ends. */
function findCommon(
  old: readonly string[],
  now: readonly string[],
  i: number,
  j: number,
): [number, number] {
  const [inOld, inNow] = [new Map<string, number>(), new Map<string, number>()];
  for (let ahead = 0; i + ahead < old.length || j + ahead < now.length; ahead++) {
    const [left, right] = [old[i + ahead], now[j + ahead]];
    if (left !== undefined) inOld.set(left, i + ahead);
    if (right !== undefined) inNow.set(right, j + ahead);
    const [atOld, atNow] = [inOld.get(right ?? ''), inNow.get(left ?? '')];
    if (atNow !== undefined) return [i + ahead, atNow];
    if (atOld !== undefined) return [atOld, j + ahead];
  }
  return [old.length, now.length];
}

function append(edits: Edits, edit: Edits[number]): void {
  const last = edits.at(-1);
  if (typeof edit === 'number' && typeof last === 'number' && edit * last > 0)
    edits[edits.length - 1] = last + edit;
  else if (edit !== 0 && edit !== '') edits.push(edit);
}
