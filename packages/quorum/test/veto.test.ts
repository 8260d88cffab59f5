/** What a second opinion does to a single round, and when it is asked for again. One round confirms, unless stated. */
import { describe, expect, test } from 'vitest';
import { Monitor, nameRegions, parseMembers, parseVotes, type Settings } from './monitor.ts';

interface Places {
  readonly functions?: string;
  readonly relays?: string;
  readonly relayNames?: string;
  readonly isOwnLink?: boolean;
}

const PASS: Places = { relays: 'up up' };
const FAIL: Places = { relays: 'down down' };
const OUTVOTED: Places = { ...FAIL, functions: 'up' };
const CUT: Places = { isOwnLink: true };

class Borrower extends Monitor {
  constructor(settings: Settings = {}, regions = 'home') {
    super({ confirmRounds: 1, recoverRounds: 1, confirmAfterMs: 0, ...settings }, regions);
    this.borrow('lambda', true);
  }

  get outcome(): string {
    return `${this.lastRound?.verdict} ${this.lastRound?.second?.outcome}`;
  }

  get borrowedAt(): number[] {
    return this.list('borrow').map(({ at }) => at / 1_000);
  }

  borrow(functions: string | null, relays: boolean): this {
    this.due = {
      borrowed: {
        members: functions === null ? [] : parseMembers(functions),
        relays,
        waitMs: 2_000,
      },
    };
    return this;
  }

  /** Runs a round, in which the places answer if they are asked. */
  look(seconds: number, own: string, places: Places = {}): this {
    const { functions = '-', relays = '-', relayNames = 'x y', isOwnLink = false } = places;
    const { round: open, clock: at } = this.check(seconds, own).state;
    if (open?.borrowing === undefined) return this;
    const votes = parseVotes(nameRegions(open.borrowing.members), functions);
    const relayed = parseVotes(relayNames, open.borrowing.relays ? relays : '-').map(
      ({ region, vote }, i) => ({
        region,
        group: `as${i}`,
        vote,
        relay: 'globalping',
        measurement: 'm',
        detail: '',
      }),
    );
    this.feed({ type: 'votes', at, round: open.id, votes });
    return this.feed({ type: 'opinion', at, round: open.id, relayed, why: '', isOwnLink });
  }
}

describe('a failure', () => {
  test.each<[string, Places, string]>([
    ['is confirmed by relays that fail', FAIL, 'down confirmed'],
    ['is vetoed by relays that pass', PASS, 'partial overruled'],
    ['is vetoed by a function that passes', { functions: 'up' }, 'partial overruled'],
    ['stands if relays abstain', { relays: 'abstain abstain' }, 'down unconfirmed'],
    [
      "stands against a relay in a member's name",
      { relays: 'up', relayNames: 'home' },
      'down unconfirmed',
    ],
    ['is unknown if the own link is cut', CUT, 'unknown own_link'],
  ])('%s', (_, places, outcome) => {
    expect(new Borrower().look(0, 'down', places).outcome).toBe(outcome);
  });

  test('of two groups can be vetoed, but is not blamed on one link', () => {
    expect(new Borrower({}, 'a b').look(0, 'down down', PASS).outcome).toBe('partial overruled');
    expect(new Borrower({}, 'a b').look(0, 'down down', CUT).outcome).toBe('down unconfirmed');
  });

  test('of one group can be vetoed with `partial: incident` too', () => {
    expect(new Borrower({ partialOpens: true }).look(0, 'down', PASS).state.incident).toBeNull();
  });

  test('loses its first round if the second finds the link cut', () => {
    const monitor = new Borrower({ confirmRounds: 2 })
      .borrow(null, true)
      .look(0, 'down')
      .look(10, 'down', CUT);
    expect(monitor.state).toMatchObject({ verdict: 'unknown', streak: null, incident: null });
  });

  test('that is vetoed is not excused as a refusal too', () => {
    const monitor = new Borrower({ followsRegions: true }).look(0, 'denied', { functions: 'up' });
    expect(monitor.state.verdict).toBe('partial');
  });

  test('is recorded with its members in order', () => {
    const monitor = new Borrower()
      .borrow('lambda edge', false)
      .look(0, 'down', { functions: 'down down' });
    expect(nameRegions(monitor.lastRound?.members)).toBe('edge home lambda');
  });
});

describe('a recovery', () => {
  test.each<[string, string, Places, string]>([
    ['is confirmed by relays that pass', 'up', PASS, 'up confirmed'],
    ['may be slow', 'slow', { functions: 'slow' }, 'degraded confirmed'],
    ['is vetoed by relays that fail', 'up', FAIL, 'down overruled'],
    ['does not need the own link', 'up', CUT, 'up unconfirmed'],
  ])('%s', (_, own, places, outcome) => {
    expect(new Borrower().look(0, 'down').look(10, own, places).outcome).toBe(outcome);
  });

  test('is vetoed by functions that are a quorum for down', () => {
    const monitor = new Borrower({ quorum: 'any' }).look(0, 'down');
    expect(monitor.look(10, 'up', { functions: 'down' }).outcome).toBe('down overruled');
  });

  test('of two groups can be vetoed with `partial: incident` too', () => {
    const monitor = new Borrower({ partialOpens: true }, 'a b').look(0, 'down down');
    expect(monitor.look(10, 'up up', { functions: 'down' }).outcome).toBe('down overruled');
  });
});

describe('borrowed places', () => {
  test('are not asked while an outage lasts, or becomes partial', () => {
    expect(new Borrower().look(0, 'down').look(10, 'down').look(20, 'partly').borrowedAt).toEqual([
      0,
    ]);
  });

  test('that are relays are asked only in the round that would open the incident', () => {
    const monitor = new Borrower({ confirmRounds: 2 })
      .borrow(null, true)
      .play('abstain', 'abstain');
    expect(monitor.look(20, 'down').look(30, 'down').borrowedAt).toEqual([30]);
  });

  test('close no round that has not asked them', () => {
    const opinion = { type: 'opinion', at: 0, round: 'r0', relayed: [], why: '' } as const;
    expect(new Borrower().open(0).feed(opinion).lastRound).toBeUndefined();
    expect(new Borrower().check(10, 'down').feed(opinion).lastRound).toBeUndefined();
  });

  test('make the votes of own regions late', () => {
    const monitor = new Borrower({}, 'a b c').play('down down -').vote(1, '- - up');
    expect(monitor.list('vote.refused')).toMatchObject([{ reason: 'late' }]);
  });
});

describe('the veto of a failure', () => {
  const veto = (places = PASS): Borrower => new Borrower().look(0, 'down', places);
  const nameFunctions = (monitor: Borrower): string =>
    nameRegions(monitor.list('borrow')[1]!.members);

  test('is checked again after as long as it has lasted, and at least 30 s', () => {
    const monitor = veto();
    for (const at of [29, 30, 59, 60, 119, 120]) monitor.look(at, 'down', PASS);
    expect(monitor.borrowedAt).toEqual([0, 30, 60, 120]);
  });

  test('outlasts an undecided round', () => {
    expect(veto().look(10, 'abstain').look(20, 'down').outcome).toBe('partial overruled');
  });

  test('holds for five minutes while no place answers', () => {
    expect(veto().look(30, 'down').look(299.999, 'down').outcome).toBe('partial overruled');
    expect(veto().look(30, 'down').look(300, 'down').outcome).toBe('down unconfirmed');
  });

  test('is checked again before it ends, also after a look without an answer', () => {
    const monitor = veto().look(400, 'down', PASS);
    for (const at of [639, 640, 669, 670, 699]) monitor.look(at, 'down');
    expect(monitor.outcome).toBe('partial overruled');
    expect(monitor.look(700, 'down').outcome).toBe('down unconfirmed');
    expect(monitor.borrowedAt).toEqual([0, 400, 640, 670, 700]);
  });

  test('does not hold if it came from an outvoted function', () => {
    expect(veto(OUTVOTED).look(1, 'down').outcome).toBe('down unconfirmed');
  });

  test('leaves a function out only if it was outvoted, and relays can be asked', () => {
    expect(nameFunctions(veto(OUTVOTED).look(30, 'down'))).toBe('');
    expect(nameFunctions(veto().look(30, 'down'))).toBe('lambda');
    expect(nameFunctions(veto(OUTVOTED).borrow('lambda', false).look(30, 'down'))).toBe('lambda');
  });

  test('does not apply to a success, and ends with it', () => {
    const monitor = new Borrower({ partialOpens: true, recoverRounds: 2 })
      .look(0, 'partly')
      .look(10, 'down', PASS);
    expect(monitor.look(11, 'up', { functions: 'up' }).outcome).toBe('up confirmed');
    expect(monitor.state.overruled).toBeUndefined();
  });
});

describe('the veto of a recovery', () => {
  const veto = (): Borrower => new Borrower().look(0, 'down').look(100, 'up', FAIL);

  test('is checked again after 30 s', () => {
    expect(veto().look(129, 'up', FAIL).look(130, 'up').borrowedAt).toEqual([0, 100, 130]);
  });

  test('holds for five minutes', () => {
    expect(veto().look(399.999, 'up', FAIL).outcome).toBe('down overruled');
    expect(veto().look(400, 'up', FAIL).outcome).toBe('up unconfirmed');
  });

  test('gets another five minutes after a relapse', () => {
    expect(veto().look(110, 'down').look(400, 'up', FAIL).outcome).toBe('down overruled');
  });

  test('no longer applies once the places have agreed', () => {
    const monitor = new Borrower({ recoverRounds: 3 })
      .look(0, 'down')
      .look(100, 'up', { functions: 'down' });
    monitor.look(130, 'up', PASS).look(140, 'up').look(150, 'up');
    expect(monitor.borrowedAt).toEqual([0, 100, 130, 150]);
    expect(monitor.state.verdict).toBe('up');
  });
});
