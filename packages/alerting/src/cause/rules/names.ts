/** DNS causes, from the regions' resolvers and the zone's authoritative servers. */
import type { Observation } from '@trustmonitor/protocol';
import { consensusOf } from '../agreement.ts';
import { isUnconnected, upOf, seenBy, type Rule, type ClaimOf } from '../rule.ts';
import { findingOf, type Scene, type Witness } from '../scene.ts';

/** How `names` findings spell results other than addresses. */
const NO_ANSWER = 'no answer';

export const blameNames: Rule = (scene) => {
  const consensus = consensusOf(scene, (witness) => zoneFault(scene, witness));
  return consensus === null ? null : { subject: consensus.key, consensus };
};

const zoneFault: ClaimOf = (scene, witness) => {
  // A region that is up may have the name in its cache: that says nothing about the zone.
  if (witness.vote !== 'down') return undefined;
  if (witness.failureClass?.startsWith('dns_') !== true) return null;
  const finding = findingOf(scene, witness, 'names');
  if (finding === null) return undefined;
  const {
    name = [],
    zone = [],
    authority = [],
    unchecked = [],
    parent_ns,
    zone_ns,
  } = finding.values;
  const [says] = authority;
  if (says === undefined) return undefined;
  if (unchecked.length > 0) {
    return { key: `DNSSEC of ${zone.join()}`, text: 'resolvers answer only without validation' };
  }
  if (authority.length > 1) return null;
  if (says === NO_ANSWER) {
    // They may be unreachable from this region only.
    if (upOf(scene).length > 0) return undefined;
    return { key: `the name servers of ${zone.join()}`, text: 'none of them answers' };
  }
  if (says === 'REFUSED' && parent_ns !== undefined) {
    const text = `it names ${parent_ns.join(', ')}, where queries for the zone are refused,`;
    return { key: `the delegation of ${zone.join()}`, text };
  }
  const alias = /^alias of (.+)/.exec(says)?.[1];
  if (alias !== undefined && witness.failureClass === 'dns_nxdomain' && upOf(scene).length === 0) {
    return {
      key: `the CNAME record of ${name.join()}`,
      text: `its target ${alias} does not exist`,
    };
  }
  if (/^[A-Z]+$/.test(says)) {
    return {
      key: `the DNS zone ${zone.join()}`,
      text: `its servers say ${says} for ${name.join()}`,
    };
  }
  return delegationOf(zone.join(), parent_ns, zone_ns);
};

/** Matches if the parent's and the zone's NS records are disjoint. */
function delegationOf(zone: string, parent: readonly string[] = [], own: readonly string[] = []) {
  if (parent.length === 0 || own.length === 0) return null;
  if (parent.some((server) => own.includes(server))) return null;
  const text = `it names ${parent.join(', ')}, and the zone ${own.join(', ')},`;
  return { key: `the delegation of ${zone}`, text };
}

const namedOnce = (seen: readonly (Observation | null)[]): string | null => {
  const sets = seen.map((one) => [...(one?.addresses ?? [])].toSorted().join(', '));
  return new Set(sets).size === 1 && sets[0] !== '' ? (sets[0] ?? null) : null;
};

/** The name has moved, all regions see the same, and nothing connects there. */
export const blameNewAddress: Rule = (scene: Scene) => {
  const { witnesses } = scene;
  const asked = witnesses.filter(({ vote }) => vote !== 'abstain');
  if (asked.length < 2 || upOf(scene).length > 0 || !asked.every(isMisled)) return null;
  // Names that change with each answer, or differ between regions, have not moved.
  const is = namedOnce(asked.map(({ response }) => response));
  const was = namedOnce(asked.map(({ before }) => before));
  if (is === null || was === null) return null;
  if (is.split(', ').some((address) => was.split(', ').includes(address))) return null;
  const consensus = seenBy(asked, `the name leads to ${is}, and led to ${was},`);
  return { subject: 'the new address', consensus };
};

const isMisled = (witness: Witness): boolean =>
  isUnconnected(witness) || witness.failureClass === 'tls_hostname_mismatch';
