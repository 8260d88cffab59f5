/** An invariant that did not hold. */
export const INVARIANTS = {
  I1: 'every receipted result is stored exactly once',
  I2: 'at most one incident of a monitor is open',
  I3: 'every incident step follows from stored, counted, fresh votes of k voting groups',
  I4: 'no incident opens or closes contrary to ground truth',
  I5: 'every step of an incident is sent to every channel once, in order',
  I6: 'nothing is written under a stale epoch',
  I7: 'after healing, everything is steady and nothing piles up',
  I8: 'while much of the fleet fails at once, incidents open only after canaries were rechecked',
  I9: 'a region that was known to be in quarantine is not counted',
  I10: 'only the owner of its shard decides for a monitor, which is still checked at the end',
  I11: 'a channel hears of every long outage, or that we were not watching',
  I12: 'two minutes after a monitor has settled, each channel’s last message agrees with its state',
  I13: 'no fault of one agent is published or paged as an outage',
  I14: 'no lasting regional outage is untold, or is called over while it lasts',
  detection:
    'an outage of a healthy network is found within interval + timeout + confirm.after + 3 s',
} as const;
export type Invariant = keyof typeof INVARIANTS;

export class Breach extends Error {
  readonly invariant: Invariant;

  constructor(invariant: Invariant, what: string) {
    super(`${invariant} (${INVARIANTS[invariant]}): ${what}`);
    this.name = 'Breach';
    this.invariant = invariant;
  }
}
