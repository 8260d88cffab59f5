/** Causes from recent changes: maintenance and deployments. */
import { consensusOf } from '../agreement.ts';
import { isUnreached, known, upOf, type Rule } from '../rule.ts';
import { clockOf, type DeployedBefore, type Scene } from '../scene.ts';

export const blameMaintenance: Rule = ({ maintenance }) => {
  const [work] = maintenance;
  if (work === undefined) return null;
  return {
    subject: 'maintenance',
    consensus: known(`"${work.reason}" since ${clockOf(work.fromMs)}`),
  };
};

/** Older deployments are not considered a cause. */
const DEPLOYED_WITHIN_MS = 5 * 60_000;

/** The last deployment before the failure. */
export function newestDeployment({ deployments, failedAtMs }: Scene): DeployedBefore | null {
  const [last] = deployments
    .filter(
      ({ deployedAtMs: at, endMs = at }) =>
        at <= failedAtMs && endMs >= failedAtMs - DEPLOYED_WITHIN_MS,
    )
    .toSorted((a, b) => b.deployedAtMs - a.deployedAtMs);
  return last ?? null;
}

/**
 * A deployment can explain wrong responses or a closed port, but not DNS, routing or certificate
 * failures.
 */
export const blameDeployment: Rule = (scene) => {
  const last = newestDeployment(scene);
  if (last === null || upOf(scene).length > 0) return null;
  const consensus = consensusOf(scene, (witness) => {
    const { vote, failureClass, reason } = witness;
    if (vote === 'abstain') return undefined;
    const isElsewhere = failureClass === null || /^(?:dns|tls)_/.test(failureClass);
    if (isElsewhere || isUnreached(witness)) return null;
    return { key: 'fails', text: reason ?? 'it fails' };
  });
  if (consensus === null) return null;
  const { service, version, deployedAtMs } = last;
  return {
    subject: `the deployment of ${service} ${version} at ${clockOf(deployedAtMs)}`,
    consensus,
  };
};
