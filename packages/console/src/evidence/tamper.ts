/**
 * The tamper test: falsifies one fact in a bundle to show that verification fails. Key order and
 * everything else stay, so the file remains well-formed.
 */
import type { Bundle, IncidentStatement } from '@trustmonitor/protocol';
import { textOf } from '../model/statement.ts';

export interface Forgery {
  readonly id: string;
  readonly title: string;
  /** What a forger would gain. */
  readonly why: string;
  /** Null if the bundle has nothing of this kind to change. */
  readonly apply: (bundle: Bundle) => Tampered | null;
}

export interface Tampered {
  readonly bundle: Bundle;
  readonly where: string;
  readonly before: string;
  readonly after: string;
}

export const FORGERIES: readonly Forgery[] = [
  {
    id: 'vote',
    title: 'Flip a vote',
    why: 'The operator says: that region saw us up.',
    apply: flipVote,
  },
  {
    id: 'verdict',
    title: 'Change what was decided',
    why: 'The record is changed to a milder verdict.',
    apply: (bundle) => rewriteRecord(bundle, 'predicate.verdict', milderVerdict),
  },
  {
    id: 'time',
    title: 'Change the start time',
    why: 'A shorter outage costs less.',
    apply: (bundle) => rewriteRecord(bundle, 'predicate.openedAt', laterOpening),
  },
  {
    id: 'quorum',
    title: 'Change the quorum rule',
    why: 'Under another rule it would have been no incident.',
    apply: (bundle) => rewriteRecord(bundle, 'predicate.policy.quorum', otherQuorum),
  },
  {
    id: 'signature',
    title: 'Flip one bit of the signature',
    why: 'A forger signs without the network’s key.',
    apply: flipSignature,
  },
  {
    id: 'drop',
    title: 'Remove a vote',
    why: 'An inconvenient vote is left out.',
    apply: dropVote,
  },
];

export const textOfBundle = (bundle: Bundle): string => JSON.stringify(bundle);

function flipVote(bundle: Bundle): Tampered | null {
  const at = bundle.votes.findIndex(({ leaf }) => leaf.includes('"outcome":"down"'));
  const vote = bundle.votes[at];
  if (vote === undefined) return null;
  const leaf = vote.leaf.replace('"outcome":"down"', '"outcome":"up"');
  const votes = bundle.votes.with(at, { ...vote, leaf });
  return { bundle: { ...bundle, votes }, where: `votes/${at}/leaf`, before: 'down', after: 'up' };
}

type Changed = Pick<Tampered, 'before' | 'after'>;
type Change = (statement: IncidentStatement) => Changed;

function rewriteRecord(bundle: Bundle, where: string, change: Change): Tampered | null {
  const statement = JSON.parse(textOf(bundle.incident.payload)) as IncidentStatement;
  const { before, after } = change(statement);
  if (before === after) return null;
  const incident = { ...bundle.incident, payload: base64Of(JSON.stringify(statement)) };
  return { bundle: { ...bundle, incident }, where: `incident/${where}`, before, after };
}

function milderVerdict({ predicate }: IncidentStatement): Changed {
  const before = predicate.verdict;
  predicate.verdict = before === 'degraded' ? 'up' : 'degraded';
  return { before, after: predicate.verdict };
}

function laterOpening({ predicate }: IncidentStatement): Changed {
  const before = predicate.openedAt;
  predicate.openedAt = new Date(Date.parse(before) + 60_000).toISOString();
  return { before, after: predicate.openedAt };
}

function otherQuorum({ predicate }: IncidentStatement): Changed {
  const before = predicate.policy.quorum;
  predicate.policy.quorum = before === 'all' ? 'any' : 'all';
  return { before, after: predicate.policy.quorum };
}

function flipSignature(bundle: Bundle): Tampered | null {
  const [signature] = bundle.incident.signatures;
  if (signature === undefined) return null;
  const raw = atob(signature.sig);
  // A byte of R, where any value is well-formed.
  const at = 8;
  const flipped = String.fromCodePoint((raw.codePointAt(at) ?? 0) ^ 1);
  const sig = btoa(raw.slice(0, at) + flipped + raw.slice(at + 1));
  const incident = { ...bundle.incident, signatures: [{ ...signature, sig }] };
  return {
    bundle: { ...bundle, incident },
    where: 'incident/signatures/0/sig',
    before: `${signature.sig.slice(0, 16)}…`,
    after: `${sig.slice(0, 16)}…`,
  };
}

function dropVote(bundle: Bundle): Tampered | null {
  if (bundle.votes.length === 0) return null;
  return {
    bundle: { ...bundle, votes: bundle.votes.slice(1) },
    where: 'votes',
    before: `${bundle.votes.length} votes`,
    after: `${bundle.votes.length - 1} votes`,
  };
}

function base64Of(text: string): string {
  const raw = new TextEncoder().encode(text);
  return btoa(Array.from(raw, (byte) => String.fromCodePoint(byte)).join(''));
}
