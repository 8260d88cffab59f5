/** A minority of regions fails, so the fault lies between them and the target. */
import { listed } from '../agreement.ts';
import {
  downOf,
  isAtWorkingAddress,
  isUnconnected,
  isUnreached,
  upOf,
  seenBy,
  type Blamed,
  type Rule,
} from '../rule.ts';
import { findingOf, type Scene, type Witness } from '../scene.ts';

/** RFC 9110 section 15.5.4, RFC 7725. */
const FORBIDDEN: ReadonlySet<number> = new Set([403, 451]);

export const blameRegionalFault: Rule = (scene) => {
  const [down, up] = [downOf(scene), upOf(scene)];
  const [first] = down;
  if (first === undefined || up.length <= down.length) return null;
  const where = listed(down.map(({ region }) => region));
  if (down.every((one) => isUnconnected(one) && isAtWorkingAddress(scene, one))) {
    return blamed(scene, `the network between ${where} and the target`, first.reason);
  }
  if (down.every(isForbidden)) {
    return blamed(scene, `a rule of the target against ${where}`, first.reason);
  }
  if (down.every(({ failureClass }) => failureClass?.startsWith('dns_') === true)) {
    if (!down.every((one) => isInZone(scene, one))) return null;
    return blamed(scene, `the DNS resolver of ${where}`, first.reason);
  }
  return blameOwnAddress(scene, first);
};

const isForbidden = ({ response }: Witness): boolean => FORBIDDEN.has(response?.status ?? 0);

/** The zone's own servers give an address. Otherwise the other regions may just have it cached. */
function isInZone(scene: Scene, witness: Witness): boolean {
  const answers = findingOf(scene, witness, 'names')?.values['authority'] ?? [];
  return answers.length > 0 && answers.every((answer) => /^[\da-f]*[.:]/.test(answer));
}

/** The region is served by a separate server, and only that one fails. */
function blameOwnAddress(scene: Scene, { response, reason }: Witness): Blamed | null {
  const address = response?.address ?? null;
  const isOwn = downOf(scene).every((one) => one.response?.address === address);
  const isShared = upOf(scene).some((one) => one.response?.address === address);
  if (address === null || !isOwn || isShared) return null;
  const route = downOf(scene).some(isUnreached) ? ', or the route to it' : '';
  return blamed(scene, `the server at ${address}, one of several${route}`, reason);
}

function blamed(scene: Scene, subject: string, reason: string | null): Blamed {
  const text = `${reason ?? 'it fails'}, and the other regions reach it; seen`;
  return { subject, consensus: seenBy(downOf(scene), text) };
}
