/** Compares the first failed response with the last successful one. */
import { shownLatencyUsOf, type RawVote, type RoundDetail } from '@trustmonitor/protocol';
import { bytes, latency, shortDigest } from '../model/words.ts';

export interface Change {
  readonly name: string;
  readonly before: string;
  readonly after: string;
}

export interface WhatChanged {
  readonly region: string;
  readonly failed: RawVote;
  readonly changes: readonly Change[];
}

const finalOf = (round: RoundDetail | null): RawVote[] =>
  round?.results.filter(({ result }) => result.final) ?? [];

/** Null if no failure is retained. Prefers a region in both rounds, as regions see different addresses. */
export function whatChanged(good: RoundDetail | null, bad: RoundDetail | null): WhatChanged | null {
  const failures = finalOf(bad).filter(({ result }) => result.outcome === 'down');
  const successes = finalOf(good).filter(({ result }) => result.outcome === 'up');
  const same = failures.find(({ result }) =>
    successes.some((one) => one.result.region === result.region),
  );
  const failed = same ?? failures[0];
  if (failed === undefined) return null;
  const { region } = failed.result;
  const right = successes.find(({ result }) => result.region === region) ?? successes[0];
  return { region, failed, changes: right === undefined ? [] : changesOf(right, failed) };
}

type Fact = (vote: RawVote) => string | null;

const FACTS: readonly (readonly [name: string, fact: Fact])[] = [
  ['Status', ({ result }) => result.response?.status?.toString() ?? null],
  ['Response time', ({ result }) => latency(shownLatencyUsOf(result))],
  ['Address', ({ result }) => result.response?.address ?? null],
  ['Size', ({ result }) => bytesOf(result.response?.bodyBytes)],
  ['Type', ({ result }) => result.response?.headers['content-type'] ?? null],
  ['Server', ({ result }) => result.response?.headers['server'] ?? null],
  ['Redirects', ({ result }) => result.response?.redirects.join(' → ') ?? null],
  ['TLS', ({ result }) => result.response?.tlsVersion ?? null],
  ['Certificate', ({ result }) => digestOf(result.response?.certificates[0]?.sha256)],
];

const bytesOf = (value: number | null | undefined): string | null =>
  value === null || value === undefined ? null : bytes(value);
const digestOf = (value: string | undefined): string | null =>
  value === undefined ? null : shortDigest(value);

function changesOf(good: RawVote, bad: RawVote): Change[] {
  return FACTS.flatMap(([name, fact]) => {
    const [before, after] = [fact(good) ?? '–', fact(bad) ?? '–'];
    return before === after || (before === '' && after === '–') ? [] : [{ name, before, after }];
  });
}
