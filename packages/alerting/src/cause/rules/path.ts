/** Causes from the network paths of regions that cannot reach the target. */
import { listed, consensusOf } from '../agreement.ts';
import { downOf, isAtWorkingAddress, isUnreached, upOf, seenBy, type Rule } from '../rule.ts';
import { findingOf, type Scene, type Witness } from '../scene.ts';

/** The last hop that answered; null where the path leads to the target, undefined where it is not known. */
function endOf(scene: Scene, witness: Witness): string | null | undefined {
  const path = findingOf(scene, witness, 'path');
  if (path === null) return undefined;
  const { reached = [], last = [] } = path.values;
  return reached[0] === 'yes' ? null : last[0];
}

/** Some regions reach it, and the paths of the others end at the same hop. */
export const blameRoute: Rule = (scene) => {
  const [down, up] = [downOf(scene), upOf(scene)];
  if (up.length === 0 || down.length === 0 || !down.every(isUnreached)) return null;
  if (!down.every((one) => isAtWorkingAddress(scene, one))) return null;
  const ends = new Set(down.map((witness) => endOf(scene, witness)));
  const [end] = ends;
  if (ends.size !== 1 || end === undefined || end === null) return null;
  // A working path through that hop rules it out.
  const passes = up.some((witness) =>
    findingOf(scene, witness, 'path')?.values['hops']?.some((hop) => hop.split(' ')[1] === end),
  );
  if (passes) return null;
  const others = listed(up.map(({ region }) => region));
  const consensus = seenBy(down, `paths end there, and not those from ${others}; seen`);
  return { subject: `the route after ${end}`, consensus };
};

/** No region reaches the target, and their paths end at the same hop. */
export const blamePathEnd: Rule = (scene) => {
  if (upOf(scene).length > 0 || !downOf(scene).every(isUnreached)) return null;
  const consensus = consensusOf(scene, (witness) => {
    const end = endOf(scene, witness);
    return typeof end === 'string' ? { key: end, text: 'paths end there' } : end;
  });
  if (consensus === null || consensus.regions.length < 2) return null;
  return { subject: `the host, or its network after ${consensus.key}`, consensus };
};
