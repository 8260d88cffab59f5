/** Answers of a DNS packet in presentation format (RFC 1035 section 5), one text per record. */
import type { Answer, DecodedPacket, RecordType } from 'dns-packet';

/** RFC 6895: the four bits of the header; dns-packet has them as `rcode`, untyped. */
export function rcodeOf(packet: DecodedPacket): string {
  return 'rcode' in packet ? String(packet.rcode) : 'NOERROR';
}

/** The records of `type`, sorted, without intermediate CNAMEs. */
export function answersOf(packet: DecodedPacket, type: RecordType): string[] {
  return (packet.answers ?? [])
    .filter((answer) => answer.type === type)
    .map(present)
    .toSorted();
}

function present(answer: Answer): string {
  switch (answer.type) {
    case 'A':
    case 'AAAA':
    case 'CNAME':
    case 'NS':
    case 'PTR':
      return answer.data;
    case 'MX':
      return `${answer.data.preference ?? 0} ${answer.data.exchange}`;
    case 'TXT':
      // The strings of one record are concatenated (RFC 7208 section 3.3).
      return [answer.data].flat().join('');
    case 'SRV': {
      const { priority = 0, weight = 0, port, target } = answer.data;
      return `${priority} ${weight} ${port} ${target}`;
    }
    case 'SOA': {
      const { mname, rname, serial, refresh, retry, expire, minimum } = answer.data;
      return [mname, rname, serial, refresh, retry, expire, minimum].join(' ');
    }
    case 'CAA': {
      const { flags = 0, tag, value } = answer.data;
      return `${flags} ${tag} ${JSON.stringify(value)}`;
    }
    default:
      return answer.type;
  }
}
