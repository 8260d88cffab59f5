/** Asks a witness for what it keeps. Null if it does not answer. */
import { onTailAnswer, sendTailRequest, type Bus } from '@trustmonitor/bus';
import type { KeptRing, TailAnswer, TailPage, TailRequest } from '@trustmonitor/protocol';
import { finishesWithin } from '@trustmonitor/timeouts';

const TIMEOUT_MS = 3_000;

export function askForPage(bus: Bus, agent: string, offset: number): Promise<TailPage | null> {
  return ask(bus, agent, { v: 1, kind: 'give', offset }, (answer) =>
    answer.kind === 'tail' && answer.offset === offset ? answer : null,
  );
}

export function askForRing(bus: Bus, agent: string, version: number): Promise<KeptRing | null> {
  return ask(bus, agent, { v: 1, kind: 'give-ring', version }, (answer) =>
    answer.kind === 'kept-ring' && answer.version === version ? answer : null,
  );
}

async function ask<T>(
  bus: Bus,
  agent: string,
  request: TailRequest,
  match: (answer: TailAnswer) => T | null,
): Promise<T | null> {
  let found: T | null = null;
  let arrived = (): void => undefined;
  const arrival = new Promise<void>((resolve) => (arrived = resolve));
  const subscription = onTailAnswer(bus, agent, (answer) => {
    found ??= match(answer);
    if (found !== null) arrived();
  });
  sendTailRequest(bus, agent, request);
  await finishesWithin(TIMEOUT_MS, arrival);
  subscription.unsubscribe();
  return found;
}
