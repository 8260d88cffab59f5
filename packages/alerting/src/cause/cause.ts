/** Describes an outage's likely cause in one sentence. */
import { describeRegions } from './agreement.ts';
import type { Blamed, Rule } from './rule.ts';
import { blameExpiredCertificate, blameNewCertificate } from './rules/certificate.ts';
import { blameBehindGateway, quoteAnswer } from './rules/gateway.ts';
import { blameNamedPart } from './rules/named-part.ts';
import { blameNames, blameNewAddress } from './rules/names.ts';
import { blameAddress } from './rules/one-address.ts';
import { blameRegionalFault } from './rules/one-region.ts';
import { blameDependency, blameServer } from './rules/others.ts';
import { blamePathEnd, blameRoute } from './rules/path.ts';
import { blameDeployment, blameMaintenance, newestDeployment } from './rules/planned.ts';
import { blameRateLimit, blameErrorText } from './rules/error-text.ts';
import { clockOf, type Scene } from './scene.ts';

/** The first match wins, so more specific rules come first. */
const RULES: readonly Rule[] = [
  blameAddress,
  blameExpiredCertificate,
  blameNames,
  blameNewAddress,
  blameNewCertificate,
  blameNamedPart,
  blameErrorText,
  blameRateLimit,
  blameRoute,
  blameRegionalFault,
  blameDependency,
  blameMaintenance,
  blameServer,
  blameDeployment,
  blamePathEnd,
  blameBehindGateway,
  quoteAnswer,
];

/**
 * Null if no finding names a cause. A disputed cause is "possibly", and is dropped if most regions
 * saw something else.
 */
export function causeOf(scene: Scene): string | null {
  for (const rule of RULES) {
    const blamed = rule(scene);
    if (blamed !== null) return sentenceOf(scene, blamed);
  }
  return null;
}

function sentenceOf(scene: Scene, { subject, consensus, mayBeDeployed = false }: Blamed): string {
  const { text, regions, isAgreed } = consensus;
  const deployment = mayBeDeployed ? newestDeployment(scene) : null;
  const since =
    deployment === null ? '' : ` since the deployment of ${clockOf(deployment.deployedAtMs)}`;
  const where =
    regions.length === 0 || scene.witnesses.length === 1
      ? ''
      : ` ${describeRegions(scene.witnesses.length, regions)}`;
  const reasons = `${text}${where}${since}`;
  return subject === null ? reasons : `${isAgreed ? 'Likely' : 'Possibly'} ${subject}: ${reasons}`;
}
