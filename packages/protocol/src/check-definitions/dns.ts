import Type, { type Static } from 'typebox';
import { Nullable, Strict } from '../schema.ts';
import { CheckCommon, Host, IpFamily } from './common.ts';
import { hostOf, IpFamilyInput, type TargetInput } from './input.ts';
import { checkKind, PROBE_SUBJECTS } from './kind.ts';
import { withoutNull } from './written-fields.ts';
import { badField } from '../parsing/bad-field.ts';

const RecordType = Type.Enum(['A', 'AAAA', 'CNAME', 'MX', 'TXT', 'NS', 'SOA', 'SRV', 'CAA', 'PTR']);
/** `auto` asks over UDP, and again over TCP when the answer was truncated (RFC 7766). */
const Transport = Type.Enum(['auto', 'udp', 'tcp']);
/** An IPv4 or IPv6 address or a name, with an optional port: `9.9.9.9`, `[2620:fe::9]:53`. */
const Server = Type.String({
  pattern: '^[^\\s/?#@]{1,280}$',
  patternErrorMessage: 'must be a name server such as 9.9.9.9 or [2620:fe::9]:53',
});

/** One query. For PTR, `host` may be an address (RFC 1035 3.5). */
export const DnsCheck = Strict({
  type: Type.Literal('dns'),
  host: Host,
  ...CheckCommon,
  dns: Strict({
    /** Null: the agent's own resolvers, one after the other. */
    server: Nullable(Server),
    recordType: RecordType,
    transport: Transport,
    /** The family of the name server's address; absent for any. */
    ipFamily: Type.Optional(IpFamily),
  }),
});
export type DnsCheck = Static<typeof DnsCheck>;

export const DnsInput = Strict({
  server: Type.Optional(Server),
  recordType: Type.Optional(RecordType),
  transport: Type.Optional(Transport),
  ipFamily: IpFamilyInput,
});
export type DnsInput = Static<typeof DnsInput>;

/** `kind` is the type that errors name. */
export function completeDns(
  kind: string,
  target: TargetInput,
  input: DnsInput,
  common: CheckCommon,
): DnsCheck {
  if (target.port !== undefined)
    throw badField('/port', `is not used by ${kind}: see \`${kind}.server\``);
  const host = hostOf(target, kind);
  const { server = null, transport = 'auto', ipFamily = 'any' } = input;
  const recordType = input.recordType ?? (isAddress(host) ? 'PTR' : 'A');
  return {
    type: 'dns',
    host,
    ...common,
    dns: { server, recordType, transport, ...(ipFamily === 'any' ? {} : { ipFamily }) },
  };
}

/** A name has no colon, and no top-level domain is a number (RFC 3696 section 2). */
function isAddress(host: string): boolean {
  return host.includes(':') || /^(?:\d+\.){3}\d+$/.test(host);
}

export const DNS = checkKind('dns', {
  label: 'DNS',
  hint: 'records of a name',
  since: '0.1.0',
  target: { field: 'host' },
  editor: { fields: { '/dns/recordType': 'Record type', '/dns/server': 'DNS server' } },
  schemes: ['dns'],
  input: { dns: DnsInput },
  definition: DnsCheck,
  subjects: [...PROBE_SUBJECTS, 'dns.answers', 'dns.count', 'dns.rcode'],
  uses: ['ipFamily'],
  reachesBy: 'lookUp',
  nameQueryOf: ({ dns: { server, recordType } }) => ({
    server,
    asksForAddresses: recordType === 'A' || recordType === 'AAAA',
  }),
  complete: (input, { common, ipFamily }) =>
    completeDns('dns', input, { ipFamily, ...input.dns }, common),
  written: ({ dns }) => ({ dns: withoutNull(dns) }),
  describeTarget: ({ host, dns }) => `dns:${host}?type=${dns.recordType}`,
});
