import { saidBy, type Said, type Saying } from './agreement.ts';
import type { Scene, Witness } from './scene.ts';

/** What a rule makes of a scene. */
export interface Blamed {
  /** Follows "Likely", as in `the database`. Null if only the reason is known. */
  readonly subject: string | null;
  /** Why, and where it is seen. */
  readonly said: Said;
  /** Whether a new version may have brought it about, so that one from just before is named. */
  readonly mayBeDeployed?: boolean;
}

/** Null where nothing was found that says so. */
export type Rule = (scene: Scene) => Blamed | null;

/** Null for a region that saw something else, undefined for one that cannot know. */
export type Says = (scene: Scene, witness: Witness) => Saying | null | undefined;

/** A rule that blames what most regions name. One that is up saw something else. */
export function namedByRegions(says: Says, mayBeDeployed = false): Rule {
  return (scene) => {
    const said = saidBy(scene, (witness) => {
      if (witness.vote === 'abstain') return undefined;
      return witness.vote === 'up' ? null : says(scene, witness);
    });
    return said === null ? null : { subject: said.key, said, mayBeDeployed };
  };
}

/** A fact that the coordinator knows, which needs no region's support. */
export const known = (text: string): Said => ({ key: text, text, regions: [], isAgreed: true });

/** A finding that all of these regions support. */
export const seenBy = (witnesses: readonly Witness[], text: string): Said => ({ ...known(text), regions: witnesses.map(({ region }) => region) });

const CONNECT = ['connect_refused', 'connect_timeout', 'connect_unreachable', 'connect_reset'];

/** No connection came about: nothing that the service says can be the reason. */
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
