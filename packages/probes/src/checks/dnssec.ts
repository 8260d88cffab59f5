/**
 * `dnssec`: one query, whose answer the agent validates itself.
 *
 * Resolvers are asked with validation turned off, so they also hand over broken signatures, and the failure can say
 * what is broken.
 */
import { randomInt } from 'node:crypto';
import { type DnssecCheck, type Finding, isInZone, parseTrustAnchor } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { Chain, type Signed } from '../dnssec/chain.ts';
import { canonicalName, type RecordSet, recordSetsIn } from '../dnssec/records.ts';
import { ProbeFailure } from '../failure.ts';
import { rcodeOf } from '../dns/format-answers.ts';
import { questionName } from '../net/host-name.ts';
import type { Question } from '../net/name-server.ts';
import type { Probe } from '../probe.ts';
import { type Answered, query, record, refuseErrors, serversFor } from './dns.ts';

/** KSK-2017 and KSK-2024, from https://data.iana.org/root-anchors/. */
const ROOT_ANCHORS = [
  '. DS 20326 8 2 E06D44B80B8F1D39A95C0B0D7C65D08458E880409BBC683457104237C7F8EC8D',
  '. DS 38696 8 2 683D2D0ACB8C9B712A1948B27F741219298D0A450D612C483AF444A4C0FB2B16',
];
/** Resolvers follow about as many aliases. */
const MAX_SETS = 16;

export const probeDnssec: Probe<DnssecCheck> = (check, context) =>
  attempt(check, context, async (run) => {
    const asked = { ...check, dns: check.dnssec };
    const servers = await serversFor(run, asked);
    const ask = (name: string, type: Question['type']): Promise<Answered> =>
      query(run, asked, servers, {
        id: randomInt(65_536),
        name: name || '.',
        type,
        isUnchecked: true,
        wantsSignatures: true,
      });
    const chain = new Chain(async (name, type) => packetIn(await ask(name, type), name, type));
    const name = canonicalName(questionName(check.host, check.dnssec.recordType));
    const startedAt = performance.now();
    const top = await enterAnchor(chain, check, name);
    const answered = await ask(name, check.dnssec.recordType);
    record(run, asked, answered);
    refuseErrors(run, { ...asked, assertions: [] });
    const [own, ...aliased] = signedSets(recordSetsIn(answered.reply.packet), name);
    run.answer.expiring = (await chain.validate(own, top)).map(validityOf);
    for (const set of aliased.filter((one) => isInZone(one.name, top.name))) {
      await chain.validate(set, top).catch(allowUnsigned);
    }
    run.mark('processingUs', startedAt);
  });

/** A fault at the root zone is never the target's: the resolver drops signatures, or this agent's clock or keys are off. */
async function enterAnchor(chain: Chain, { dnssec }: DnssecCheck, name: string) {
  const { trustAnchors = ROOT_ANCHORS, server } = dnssec;
  const anchors = trustAnchors.flatMap((text) => parseTrustAnchor(text) ?? []);
  const zone = anchors[0]?.zone ?? '';
  if (!isInZone(name, zone)) {
    throw new ProbeFailure(
      'unsupported',
      `${name} is not in ${zone}, the zone of the trust anchor`,
    );
  }
  try {
    return await chain.enter(zone, anchors);
  } catch (error) {
    if (zone !== '' || !(error instanceof ProbeFailure)) throw error;
    if (error.failureClass !== 'dnssec_bogus' && server !== null) throw error;
    if (error.attribution === 'self') throw error;
    const advice =
      "Set `dnssec.server` to a resolver that supports DNSSEC, and check the agent's clock";
    throw new ProbeFailure('unsupported', `${error.message}. ${advice}`);
  }
}

function packetIn({ reply: { packet } }: Answered, name: string, type: string) {
  const rcode = rcodeOf(packet);
  if (rcode === 'NOERROR' || rcode === 'NXDOMAIN') return packet;
  const detail = `the name server answered ${rcode} about the ${type} records of ${name || '.'}`;
  throw new ProbeFailure('dns_failure', detail);
}

/** The set of the name itself comes first. An alias that follows from a DNAME has no signature (RFC 6672 5.3.1). */
function signedSets(sets: readonly RecordSet[], name: string): [RecordSet, ...RecordSet[]] {
  const redirects = (set: RecordSet, from: string): boolean =>
    set.type === 'DNAME' && from !== set.name && isInZone(from, set.name);
  const signed = sets.filter((set) => !sets.some((other) => redirects(other, set.name)));
  const own = signed.find((set) => set.name === name || redirects(set, name));
  if (own === undefined || signed.length > MAX_SETS) {
    const what = own === undefined ? `no records of ${name}` : `more than ${MAX_SETS} record sets`;
    throw new ProbeFailure('protocol_error', `the answer has ${what}`);
  }
  return [own, ...signed.filter((set) => set !== own)];
}

/** An alias may lead into a zone without DNSSEC, as for most CDNs. Resolvers accept that. */
function allowUnsigned(error: unknown): void {
  if (!(error instanceof ProbeFailure) || error.failureClass !== 'dnssec_unsigned') throw error;
}

function validityOf({ zone, set, signature }: Signed): Finding {
  const timeOf = (seconds: number): string => new Date(seconds * 1_000).toISOString();
  const until = timeOf(signature.expiration);
  const cachedS = Math.max(0, signature.originalTTL - (set.records[0]?.ttl ?? 0));
  return {
    code: 'dnssec_validity',
    detail: `the signature of the ${set.type} records of ${set.name} is valid until ${until}`,
    values: {
      zone: [zone],
      from: [timeOf(signature.inception)],
      until: [until],
      cached_seconds: [String(cachedS)],
    },
  };
}
