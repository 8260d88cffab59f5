import { consensusOf, type Consensus, type Claim } from './agreement.ts';
import type { Scene, Witness } from './scene.ts';

/** A rule's result. */
export interface Blamed {
  /** Follows "Likely", as in `the database`. Null if only the reason is known. */
  readonly subject: string | null;
  /** The reason, and the regions that support it. */
  readonly consensus: Consensus;
  /** Whether to mention a recent deployment as a possible trigger. */
  readonly mayBeDeployed?: boolean;
}

/** Null if the rule does not match. */
export type Rule = (scene: Scene) => Blamed | null;

/** Null for a region that saw something else, undefined for one without relevant data. */
export type ClaimOf = (scene: Scene, witness: Witness) => Claim | null | undefined;

/** A rule that follows the majority of regions. A region that is up counts as disagreeing. */
export function majorityRule(claimOf: ClaimOf, mayBeDeployed = false): Rule {
  return (scene) => {
    const consensus = consensusOf(scene, (witness) => {
      if (witness.vote === 'abstain') return undefined;
      return witness.vote === 'up' ? null : claimOf(scene, witness);
    });
    return consensus === null ? null : { subject: consensus.key, consensus, mayBeDeployed };
  };
}

/** A fact that the coordinator knows, which needs no region's support. */
export const known = (text: string): Consensus => ({
  key: text,
  text,
  regions: [],
  isAgreed: true,
});

/** A finding that all of these regions support. */
export const seenBy = (witnesses: readonly Witness[], text: string): Consensus => ({
  ...known(text),
  regions: witnesses.map(({ region }) => region),
});

const CONNECT = ['connect_refused', 'connect_timeout', 'connect_unreachable', 'connect_reset'];

/** No connection was established, so there is no response to blame. */
export const isUnconnected = ({ failureClass }: Witness): boolean =>
  failureClass !== null && CONNECT.includes(failureClass);

/** Nothing came back at all. */
export const isUnreached = ({ failureClass }: Witness): boolean =>
  failureClass === 'connect_timeout' || failureClass === 'connect_unreachable';

export const downOf = ({ witnesses }: Scene): readonly Witness[] =>
  witnesses.filter(({ vote }) => vote === 'down');

export const upOf = ({ witnesses }: Scene): readonly Witness[] =>
  witnesses.filter(({ vote }) => vote === 'up');

/** Another region is served by the very address that this one tried. */
export const isAtWorkingAddress = (scene: Scene, { response }: Witness): boolean =>
  response !== null && upOf(scene).some((one) => one.response?.address === response.address);
