/** Live results of monitors that are not saved yet. */
import { shownLatencyUsOf } from '@trustmonitor/protocol';
import { useEffect, useRef, useState } from 'react';
import { runCheck } from '../api/check-stream.ts';
import { NOT_STARTED, advance } from '../model/check-run.ts';
import { asError } from '../model/errors.ts';
import { capitalised, latency, plural } from '../model/words.ts';
import type { Tone } from '../parts/mark.tsx';

export interface Trial {
  readonly tone: Tone;
  readonly words: string;
}

/** The API allows a token four at once. */
const AT_ONCE = 3;

/** `checks` are request bodies as JSON, and the keys of the results: each runs once. */
export function useTrials(checks: readonly string[]): ReadonlyMap<string, Trial> {
  const [results, setResults] = useState<ReadonlyMap<string, Trial>>(new Map());
  const started = useRef(new Map<string, AbortController>());
  useEffect(() => {
    const all = started.current;
    return () => all.forEach((one) => one.abort());
  }, []);
  useEffect(() => {
    for (const check of checks) {
      if (started.current.size - results.size >= AT_ONCE) return;
      if (started.current.has(check)) continue;
      const own = new AbortController();
      started.current.set(check, own);
      void tryOnce(check, own.signal).then((trial) =>
        setResults((before) => new Map(before).set(check, trial)),
      );
    }
  }, [checks, results]);
  return results;
}

async function tryOnce(check: string, signal: AbortSignal): Promise<Trial> {
  let run = NOT_STARTED;
  try {
    await runCheck(JSON.parse(check), (event) => (run = advance(run, event)), signal);
  } catch (error) {
    return { tone: 'unknown', words: `Not tested: ${asError(error).message}` };
  }
  const tone = run.verdict?.verdict ?? 'unknown';
  const results = run.regions.flatMap(({ attempts }) => attempts.at(-1)?.result ?? []);
  if (tone === 'up' || tone === 'degraded') {
    const passed = results.filter(({ failure }) => failure === null);
    const times = passed.flatMap((result) => shownLatencyUsOf(result) ?? []);
    const time = times.length === 0 ? '' : `, ${latency(Math.min(...times))}`;
    return {
      tone,
      words: `${capitalised(tone)} from ${plural(passed.length, 'region')}${time}`,
    };
  }
  const detail = results.find(({ failure }) => failure !== null)?.failure?.detail;
  return {
    tone,
    words: `${tone === 'unknown' ? 'Not tested' : capitalised(tone)}: ${detail ?? 'no response from agents'}`,
  };
}
