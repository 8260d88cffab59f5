/** Checks what is entered in the form, without a click. */
import { completeMonitor, monitorInputParser, testRunOf } from '@trustmonitor/protocol';
import { useEffect, useEffectEvent } from 'react';
import { useRegions } from '../api/regions.ts';
import { addressOf } from '../model/address.ts';
import { NOT_STARTED } from '../model/check-run.ts';
import { attempt } from '../model/errors.ts';
import { fieldText, type Fields } from '../model/fields.ts';
import { useCheck } from '../parts/check-result.tsx';
import { useMay } from '../session.tsx';

/** Longer than the pause between two keys. */
const TYPING_MS = 700;

/** Null while it is not valid, or its host may be half typed. A login is never sent to such a host. */
function checkOf(written: Fields): string | null {
  const address = fieldText(written['url'] ?? written['host']);
  const { host, port = written['port'], hasPath } = addressOf(address);
  const isWhole = /\.(?:\p{L}{2,}|\d+\.\d+\.\d+)$|:/u.test(host) || hasPath || port !== undefined;
  if (!isWhole || address.includes('@')) return null;
  const check = attempt(() => {
    const input = monitorInputParser.parse({ ...written, name: 'Test run' });
    completeMonitor(input);
    return JSON.stringify(testRunOf(input));
  });
  return check instanceof Error ? null : check;
}

/** Runs `written` as a one-off check once typing pauses. Null checks nothing. */
export function useQuickCheck(written: Fields | null) {
  const { start, ...checking } = useCheck();
  const mayRun = useMay('checks:run');
  const hasAgents = useRegions().some(({ alive }) => alive > 0);
  const body = written !== null && mayRun && hasAgents ? checkOf(written) : null;
  const run = useEffectEvent((json: string) => start(JSON.parse(json)));
  useEffect(() => {
    if (body === null) return;
    const timer = window.setTimeout(() => run(body), TYPING_MS);
    return () => window.clearTimeout(timer);
  }, [body]);
  if (body === null) return null;
  // The answer to an earlier text says nothing about this one.
  const isCurrent = JSON.stringify(checking.asked) === body;
  return isCurrent ? checking : { ...checking, run: NOT_STARTED, error: null, isRunning: true };
}
