/** A round's second opinion in words. */
import type { SecondOpinionResource } from '@trustmonitor/protocol';
import type { ClosedRound, SecondOpinion } from '@trustmonitor/quorum';

/** Undefined if no borrowed place had a say. */
export function secondOpinionOf(round: ClosedRound | undefined): SecondOpinionResource | undefined {
  if (round?.second === undefined) return undefined;
  const { second } = round;
  if (second.outcome === 'confirmed') return show(second, agreement(round, second));
  // Several own groups confirm each other.
  return groupsOf(round.members) > 1 ? undefined : showUnconfirmed(second);
}

/** For a second opinion that confirms nothing. */
export function showUnconfirmed(second: SecondOpinion): SecondOpinionResource {
  if (second.outcome === 'unconfirmed')
    return show(second, `unconfirmed (${second.why || 'no external vote counted'})`);
  if (second.outcome === 'own_link') {
    return show(second, "nothing outside answers, so this machine's own link is probably down");
  }
  return second.own === 'down'
    ? show(second, 'external probes reach it, so the fault is probably in your own link')
    : show(second, 'external probes still see it fail');
}

function agreement({ members, votes }: ClosedRound, { own, relayed }: SecondOpinion): string {
  const signed = members.filter(({ region }) =>
    votes.some((one) => one.region === region && one.vote === own),
  );
  const unsigned = groupsOf(relayed.filter(({ vote }) => vote === own));
  const all = groupsOf([...members, ...relayed.filter(({ vote }) => vote !== 'abstain')]);
  const count = `${groupsOf(signed) + unsigned} of ${all} networks agree`;
  return unsigned === 0 ? count : `${count}, ${unsigned} of them relayed by Globalping`;
}

const groupsOf = (some: readonly { readonly group: string }[]): number =>
  new Set(some.map(({ group }) => group)).size;

const show = ({ outcome, relayed }: SecondOpinion, summary: string): SecondOpinionResource => ({
  outcome,
  summary,
  relayed: [...relayed],
});
