import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { NewWitnesses } from '../../../src/fleet/enrolment/new-witnesses.ts';

type Deps = ConstructorParameters<typeof NewWitnesses>[0];

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

/** A coordinator that starts with the witness `old`, and with `new`, which has only joined. */
function started() {
  const ring = {
    voters: () => [{ agent: 'old' }, { agent: 'new' }],
    trustedKeysOf: () => [{ agent: 'old' }],
    hasAgent: () => true,
    isPrivate: () => false,
  };
  const state = { release: null as 'current' | 'outdated' | null, answers: true };
  let steps: string[] = [];
  const witnesses = new NewWitnesses({
    keyRings: { ring },
    log: { warn: () => steps.push('warn') },
    roster: {
      isCurrent: (agent: string) => agent === 'new' || state.release === 'current',
      isOutdated: (agent: string) => agent === 'old' && state.release === 'outdated',
    },
    enrolment: { addWitness: (agent: string) => Promise.resolve(steps.push(`add ${agent}`)) },
    recoverRings(agent: string) {
      steps.push(`ask ${agent}`);
      return Promise.resolve(agent === 'new' || state.answers);
    },
  } as unknown as Deps);
  async function keepalive(): Promise<string[]> {
    steps = [];
    witnesses.noteConnected('new');
    await setImmediate();
    return steps;
  }
  return { state, keepalive };
}

test('no witness is added before the others have given back their key rings', async () => {
  const { state, keepalive } = started();
  expect(await keepalive()).toEqual(['ask new']);
  Object.assign(state, { release: 'current', answers: false });
  expect(await keepalive()).toEqual(['ask new', 'ask old']);
  state.answers = true;
  expect(await keepalive()).toEqual(['ask new', 'ask old', 'add new']);
  expect(await keepalive()).toEqual([]);
});

test('an outdated witness is not waited for', async () => {
  const { state, keepalive } = started();
  state.release = 'outdated';
  expect(await keepalive()).toEqual(['ask new', 'add new']);
});

test('a silent witness is waited for two minutes', async () => {
  const { keepalive } = started();
  vi.advanceTimersByTime(119_000);
  expect(await keepalive()).toEqual(['ask new']);
  vi.advanceTimersByTime(1_000);
  expect(await keepalive()).toEqual(['ask new', 'warn', 'add new']);
});
