/** What the root's holder signs with a version of the key ring, in sentences. */
import { gapInWords, type TrustedKeyRing } from '@trustmonitor/evidence';
import { isMarkedPrivate, type KeyRing, type RingKey } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';

export function changesInWords(before: TrustedKeyRing, next: KeyRing): string[] {
  const known = before.ring;
  const isNewTo = (key: RingKey) => key.revokedAtLogSize === null && !before.vouchesFor(key.kid);
  const isRevoked = ({ kid, revokedAtLogSize }: RingKey) =>
    revokedAtLogSize !== null && before.key(kid)?.revokedAtLogSize === null;
  const isMoved = ({ kid, revokedAtLogSize }: RingKey) =>
    (before.key(kid)?.revokedAtLogSize ?? revokedAtLogSize) !== revokedAtLogSize;
  const hasChanged = (part: (ring: KeyRing) => unknown) =>
    !isDeepStrictEqual(part(known), part(next));
  const gaps = (next.gaps ?? []).slice(known.gaps?.length ?? 0);
  // Those that come with a gap are the server's proposal.
  const covers = gaps.length === 0 ? [] : (next.covers ?? []).slice(known.covers?.length ?? 0);
  return [
    ...next.keys
      .filter((key) => isNewTo(key) && key.role !== 'agent-witness')
      .map((key) => `The root vouches for ${describeKey(key)}`),
    ...next.keys.filter(isRevoked).map((key) => `The root revokes ${describeKey(key)}`),
    ...next.keys
      .filter(isMoved)
      .map(
        (key) =>
          `The root moves to log entry ${key.revokedAtLogSize} the revocation of ${describeKey(key)}`,
      ),
    ...(hasChanged(({ root }) => root)
      ? [`The root keys become ${next.root.keys.map(({ kid }) => kid).join(', ')}.`]
      : []),
    ...before
      .trustedKeysOf('agent-witness')
      .filter(({ kid }) => !next.keys.some((key) => key.kid === kid))
      .map(
        ({ agent }) =>
          `${agent ?? '-'} is left out of the witnesses, as agents are while they are offline or in a private region.`,
      ),
    ...(hasChanged(({ policy }) => policy) ? ['The witnesses change.'] : []),
    ...(hasChanged(({ delegation }) => ({ ...delegation, expires: null }))
      ? ['The enrolment key, or the regions that agents may join, change.']
      : []),
    ...describePrivacy(before, next),
    ...gaps.map((gap) => `The root declares missing entries: ${gapInWords(gap)}.`),
    ...covers.map(
      ({ version, until }) => `The root accepts evidence under version ${version} until ${until}.`,
    ),
    ...(known.expires < next.issuedAt
      ? [`The key ring expired at ${known.expires}. This version covers the evidence made since.`]
      : []),
  ];
}

function describePrivacy(before: TrustedKeyRing, { delegation, keys }: KeyRing): string[] {
  const places = [
    ...(delegation?.regions ?? []),
    ...keys.filter((key) => key.revokedAtLogSize === null),
  ];
  const sentences = places.flatMap(({ region, operator }) => {
    const isPrivate = isMarkedPrivate({ operator });
    if (region === null || isPrivate === before.isPrivate(region)) return [];
    return `The region ${region} becomes ${isPrivate ? 'private' : 'public'}.`;
  });
  return [...new Set(sentences)];
}

function describeKey({ role, agent, region, operator, kid }: RingKey): string {
  if (agent === null) return `the ${role} key ${kid}`;
  const by = operator === null || isMarkedPrivate({ operator }) ? '' : `, run by ${operator}`;
  return `${agent} in ${region ?? '-'}${by}: key ${kid}`;
}
