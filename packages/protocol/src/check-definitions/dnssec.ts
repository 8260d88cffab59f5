import Type, { type Static } from 'typebox';
import { OfFormat5 } from '../evidence-formats.ts';
import { Strict } from '../schema.ts';
import { withoutNull } from './written-fields.ts';
import { CheckCommon, Host } from './common.ts';
import { completeDns, DnsCheck, DnsInput } from './dns.ts';
import { checkKind, PROBE_SUBJECTS } from './kind.ts';
import { badField } from '../parsing/bad-field.ts';

const TrustAnchors = Type.Array(Type.String({ maxLength: 512 }), {
  minItems: 1,
  maxItems: 8,
  description: "DS records of one zone to trust instead of the root zone's keys.",
});

/** One query, whose answer is validated from the trust anchor down (RFC 4035 section 5). */
export const DnssecCheck = Strict({
  type: Type.Literal('dnssec'),
  host: Host,
  ...CheckCommon,
  dnssec: OfFormat5(
    Strict({ ...DnsCheck.properties.dns.properties, trustAnchors: Type.Optional(TrustAnchors) }),
  ),
});
export type DnssecCheck = Static<typeof DnssecCheck>;

const DnssecInput = Strict({ ...DnsInput.properties, trustAnchors: Type.Optional(TrustAnchors) });

/** A DS record (RFC 4034 section 5). */
export interface TrustAnchor {
  /** In lower case, without the final dot; the root is the empty text. */
  readonly zone: string;
  readonly keyTag: number;
  readonly algorithm: number;
  readonly digestType: number;
  /** Hexadecimal, in lower case. */
  readonly digest: string;
}

const DS_RECORD = /^(\S+) (?:\d+ )?(?:in )?ds (\d{1,5}) (\d{1,3}) (\d{1,3}) ([0-9a-f ]+)$/;
/** By digest type: SHA-1, SHA-256 and SHA-384. */
const DIGEST_CHARS: Readonly<Record<string, number>> = { 1: 40, 2: 64, 4: 96 };

/** Reads a DS record as `dig` prints it. Null if it is none. */
export function parseTrustAnchor(text: string): TrustAnchor | null {
  const line = text.trim().toLowerCase().replace(/\s+/g, ' ');
  const [, zone = '', keyTag, algorithm, digestType = '', hex = ''] = DS_RECORD.exec(line) ?? [];
  const digest = hex.replaceAll(' ', '');
  if (digest.length !== DIGEST_CHARS[digestType]) return null;
  return {
    zone: zone.replace(/\.$/, ''),
    keyTag: Number(keyTag),
    algorithm: Number(algorithm),
    digestType: Number(digestType),
    digest,
  };
}

/** Both are in the form of `TrustAnchor.zone`. */
export const isInZone = (name: string, zone: string): boolean =>
  zone === '' || name === zone || name.endsWith(`.${zone}`);

/** `name` is null where only agents can spell it: reverse and international names. */
function requireAnchors(texts: readonly string[], name: string | null): void {
  const anchors = texts.map(parseTrustAnchor);
  for (const [i, anchor] of anchors.entries()) {
    const at = `/dnssec/trustAnchors/${i}`;
    if (anchor === null) {
      throw badField(at, 'must be a DS record, such as "corp.example. DS 2371 13 2 DIGEST"');
    }
    if (anchor.zone !== anchors[0]?.zone)
      throw badField(at, 'must be of the same zone as the first');
    if (name !== null && !isInZone(name, anchor.zone)) {
      throw badField(at, `is of ${anchor.zone}: give a DS record of a zone that contains ${name}`);
    }
  }
}

export const DNSSEC = checkKind('dnssec', {
  label: 'DNSSEC',
  hint: 'signatures of a name',
  since: '0.3.0',
  target: { field: 'host' },
  schemes: ['dnssec'],
  input: { dnssec: DnssecInput },
  definition: DnssecCheck,
  subjects: [...PROBE_SUBJECTS, 'dns.answers', 'dns.count'],
  uses: ['ipFamily'],
  reachesBy: 'lookUp',
  ownWarnings: ['dnssec'],
  complete(input, { common, ipFamily }): DnssecCheck {
    const { trustAnchors, ...query } = input.dnssec ?? {};
    const { host, dns } = completeDns('dnssec', input, { ipFamily, ...query }, common);
    if (trustAnchors === undefined) return { type: 'dnssec', host, ...common, dnssec: dns };
    const isSpelled = dns.recordType !== 'PTR' && /^[\w.*-]+$/.test(host);
    requireAnchors(trustAnchors, isSpelled ? host.toLowerCase().replace(/\.$/, '') : null);
    return { type: 'dnssec', host, ...common, dnssec: { ...dns, trustAnchors } };
  },
  written: ({ dnssec }) => ({ dnssec: withoutNull(dnssec) }),
  describeTarget: ({ host, dnssec }) => `dnssec:${host}?type=${dnssec.recordType}`,
});
