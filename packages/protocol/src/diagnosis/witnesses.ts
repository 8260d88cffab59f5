/** Findings on whether the agents can keep evidence coming: as witnesses, and as voters that the root vouches for. */
import type { JoinTokenSummary } from '../api/enrolment.ts';
import type { WitnessesResource } from '../api/log.ts';
import { plural } from '../values/amounts.ts';
import { fail, ok, warn, type Finding } from './finding.ts';

export function witnessFindings(witnesses: WitnessesResource | null, isRefused = false): Finding[] {
  const words = witnesses && describeWitnesses(witnesses);
  if (witnesses === null || words === null) return [];
  if (words.advice === null) {
    const { alive, spare } = witnesses;
    if (isRefused) {
      const seen = `${plural(alive.length, 'agent')} can be reached, but the log is refused`;
      return [warn('witnesses', seen, 'see the finding "refused log"')];
    }
    return [
      ok(
        'witnesses',
        `${plural(alive.length, 'agent')} can sign the log; ${describeSpare(spare ?? 0)}`,
      ),
    ];
  }
  return [(witnesses.blockedBy === null ? warn : fail)('witnesses', words.seen, words.advice)];
}

export function joinTokenFindings(tokens: readonly JoinTokenSummary[]): Finding[] {
  return tokens.flatMap(({ id, region, warning }) =>
    warning === undefined ? [] : warn('join token', `${id} admits agents to ${region}`, warning),
  );
}

interface Description {
  readonly seen: string;
  /** Null if there is nothing to do. */
  readonly advice: string | null;
}

/** Null if the log needs no agent. */
export function describeWitnesses(witnesses: WitnessesResource): Description | null {
  const { spare, lost, revoked, blockedBy } = witnesses;
  if (blockedBy !== null) return describeBlock(blockedBy);
  if (spare === null) return null;
  const seen = `${count(witnesses)}; ${describeSpare(spare)}`;
  if (lost.length > 0) {
    return {
      seen,
      advice: `bring back ${lost.join(', ')}, or run \`trustmonitor agents delete\` for each, and then \`trustmonitor keys vouch\``,
    };
  }
  const vouch = 'run `trustmonitor keys vouch`: until then,';
  if (revoked.length > 0) return { seen, advice: `${vouch} a revoked witness raises the majority` };
  const untied = `${vouch} the loss of one witness means a new root file for all your readers`;
  return { seen, advice: witnesses.lacksTiebreaker === true ? untied : null };
}

const describeSpare = (spare: number): string =>
  `${spare === 0 ? 'none' : spare} can still be lost before evidence stops`;

function describeBlock(block: NonNullable<WitnessesResource['blockedBy']>): Description {
  const { earlier, recoverable, keepsRootFile, lost } = block;
  const what = earlier
    ? 'the witnesses of an earlier key ring block the log'
    : 'the log is blocked';
  const command = ['trustmonitor log unblock', ...lost, '--root-key FILE'].join(' ');
  const cost =
    keepsRootFile === true
      ? 'Your root file stays the same, and the evidence that waits is issued'
      : 'It writes a new root file, which your readers need';
  const repair = `run \`${command}\`. ${cost}`;
  return {
    seen: `no evidence is issued, because ${what}: only ${count(block)}`,
    advice: recoverable
      ? `bring back ${lost.join(', ')}. If that is impossible, ${repair}`
      : repair,
  };
}

function count({
  alive,
  lost,
  revoked,
}: Pick<WitnessesResource, 'alive' | 'lost' | 'revoked'>): string {
  const all = plural(alive.length + lost.length + revoked.length, 'witness', 'witnesses');
  const missing = Object.entries({ lost, revoked })
    .filter(([, agents]) => agents.length > 0)
    .map(([state, agents]) => `${state}: ${agents.join(', ')}`);
  return `${alive.length} of ${all} can cosign${missing.length > 0 ? ` (${missing.join('; ')})` : ''}`;
}
