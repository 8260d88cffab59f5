/** A region outside a private target's network leaves the quorum, and returns when it may. */
import { describe, expect, it } from 'vitest';
import { initialState, step, type ClosedRound, type CountedVote } from '../src/index.ts';

type Answer = Pick<CountedVote, 'vote' | 'outside' | 'finds' | 'failure'>;

const UP: Answer = { vote: 'up' };
const OUTSIDE: Answer = { vote: 'abstain', outside: true };

/** One round a minute, for a quarter of an hour. Returns each as `verdict members`. */
function watch(
  regions: readonly string[],
  answer: (minute: number, region: string) => Answer | null,
  editedAt?: number,
  isSameHost?: boolean,
) {
  const members = regions.map((region) => ({ region, group: region }));
  const policy = {
    quorum: 'majority',
    confirmRounds: 2,
    confirmAfterMs: 0,
    recoverRounds: 2,
    partialOpens: false,
  } as const;
  let state = initialState(1, { policy, mode: 'rotate', jobMs: 2_000, settleMs: 0, lingerMs: 0 });
  const rounds: ClosedRound[] = [];
  const apply = (event: Parameters<typeof step>[1]): void => {
    const stepped = step(state, event);
    state = stepped.state;
    for (const effect of stepped.effects) {
      if (effect.type === 'round.closed') rounds.push(effect.round);
      if (effect.type !== 'ask') continue;
      const { at, round } = effect;
      for (const region of effect.regions) {
        const cast = answer(at / 60_000, region);
        if (cast !== null)
          apply({ type: 'vote', at, round, agent: region, region, slow: false, ...cast });
      }
    }
  };
  for (let minute = 0; minute < 15; minute += 1) {
    const at = minute * 60_000;
    if (minute === editedAt)
      apply({ type: 'revised', at, revision: 2, config: state.config, isSameHost });
    apply({ type: 'round.due', at, round: `r${minute}`, members });
  }
  return rounds.map((one) => `${one.verdict} ${one.members.map(({ region }) => region).join()}`);
}

it('leaves no round undecided', () => {
  const rounds = watch(['local', 'us'], (_, region) => (region === 'local' ? UP : OUTSIDE));
  expect(rounds).toEqual(Array.from({ length: 15 }, () => 'up local'));
});

it('takes a region back once it reaches the target', () => {
  const rounds = watch(['local', 'us'], (minute, region) =>
    region === 'local' || minute > 0 ? UP : OUTSIDE,
  );
  expect([rounds[9], rounds[10], rounds[14]]).toEqual(['up local', 'up local,us', 'up local,us']);
});

it('keeps the quorum of a network without an own agent', () => {
  const rounds = watch(['eu', 'us'], (_, region) => (region === 'eu' ? { vote: 'down' } : OUTSIDE));
  expect(new Set(rounds)).toEqual(new Set(['unknown eu,us']));
});

const AT_HOME: Answer = { vote: 'up', finds: 'private' };
const NO_NAME: Answer = { vote: 'down', failure: 'dns' };
const DENIED: Answer = { vote: 'down', failure: 'client_error' };

describe.each([
  ['first', ['local', 'us', 'za']],
  ['last', ['ap', 'eu', 'local']],
])('a name at a private address, when the own agent answers %s', (_, regions) => {
  it.each([NO_NAME, DENIED, { vote: 'abstain' }] as const)('stays with it after %o', (other) => {
    const rounds = watch(regions, (_minute, region) => (region === 'local' ? AT_HOME : other));
    expect(new Set(rounds)).toEqual(new Set(['up local']));
  });

  it('is down when the own agent says so, also without an address', () => {
    const rounds = watch(regions, (minute, region) =>
      region === 'local' && minute < 5 ? AT_HOME : NO_NAME,
    );
    expect(new Set(rounds.slice(-9))).toEqual(new Set(['down local']));
  });

  it('is down when regions that have reached it fail', () => {
    const rounds = watch(regions, (minute, region) =>
      region === 'local' ? AT_HOME : minute === 0 ? UP : NO_NAME,
    );
    expect(rounds.at(-1)).toBe(`down ${regions.join()}`);
  });

  it('counts regions that get an error from that address', () => {
    const rounds = watch(regions, () => ({ ...DENIED, finds: 'private' }));
    expect(new Set(rounds)).toEqual(new Set([`down ${regions.join()}`]));
  });

  it('is not left undecided by regions that never answer', () => {
    const rounds = watch(regions, (_minute, region) => (region === 'local' ? AT_HOME : null));
    const undecided = rounds.flatMap((one, minute) => (one === 'up local' ? [] : minute));
    // Each attempt to ask them again waits longer.
    expect(undecided).toEqual([0, 2, 4, 6, 12]);
  });

  it.each([null, { vote: 'abstain' }] as const)(
    'soon takes back regions that began with %o',
    (first) => {
      const rounds = watch(regions, (minute, region) =>
        region === 'local' ? AT_HOME : minute === 0 ? first : UP,
      );
      expect(rounds[2]).toBe(`up ${regions.join()}`);
    },
  );

  it.each([
    [NO_NAME, 'up local'],
    [DENIED, `down ${regions.join()}`],
  ])('behind a redirect, takes %o for "%s"', (other, last) => {
    const own: Answer = { vote: 'up', finds: 'redirected' };
    expect(watch(regions, (_minute, region) => (region === 'local' ? own : other)).at(-1)).toBe(
      last,
    );
  });

  it('counts every region again once it has a public address', () => {
    const rounds = watch(regions, (minute, region) =>
      region !== 'local' ? NO_NAME : minute < 3 ? AT_HOME : { vote: 'up', finds: 'public' },
    );
    expect(new Set(rounds.slice(-9))).toEqual(new Set([`down ${regions.join()}`]));
  });
});

it('keeps the regions that see an outage when the monitor is edited', () => {
  const answer = (minute: number, region: string): Answer =>
    region === 'local' ? AT_HOME : minute === 0 ? UP : NO_NAME;
  expect(watch(['eu', 'local', 'us'], answer, 8).at(-1)).toBe('down eu,local,us');
});

it.each([
  [true, 'down eu,local,us'],
  [false, 'up local'],
])('after an edit that breaks the name outside, with the same host %s, is "%s"', (isSame, last) => {
  const answer = (minute: number, region: string): Answer =>
    region === 'local' ? AT_HOME : minute < 8 ? UP : NO_NAME;
  expect(watch(['eu', 'local', 'us'], answer, 8, isSame).at(-1)).toBe(last);
});

it('ends no outage when it first learns of the private address, as after an upgrade', () => {
  const answer = (minute: number, region: string): Answer =>
    region !== 'local' ? DENIED : minute < 5 ? UP : AT_HOME;
  expect(watch(['eu', 'local', 'us'], answer).at(-1)).toBe('down eu,local,us');
});

it('asks the other regions again while the own agent cannot decide', () => {
  const answer = (minute: number, region: string): Answer => {
    if (minute === 0) return region === 'local' ? AT_HOME : NO_NAME;
    return region === 'local' ? { vote: 'abstain' } : UP;
  };
  expect(watch(['eu', 'local', 'us'], answer).at(-1)).toBe('up eu,local,us');
});
