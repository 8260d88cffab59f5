/** The check definition: everything an agent needs to probe, and the subject of signed records. */
import Type, { type Static } from 'typebox';
import { DnsCheck } from './checks/dns.ts';
import { GrpcCheck } from './checks/grpc.ts';
import { HeartbeatCheck } from './checks/heartbeat.ts';
import { HttpCheck } from './checks/http.ts';
import { IcmpCheck } from './checks/icmp.ts';
import { JourneyCheck } from './checks/journey.ts';
import { PluginCheck, pluginTarget } from './checks/plugin.ts';
import { SmtpCheck } from './checks/smtp.ts';
import { TcpCheck } from './checks/tcp.ts';
import { TlsCheck } from './checks/tls.ts';
import { WebsocketCheck } from './checks/websocket.ts';

/** One schema per check kind, discriminated by `type`; adding a kind is a file and a line. */
export const CheckDefinition = Type.Union([
  HttpCheck,
  TcpCheck,
  TlsCheck,
  DnsCheck,
  IcmpCheck,
  GrpcCheck,
  WebsocketCheck,
  SmtpCheck,
  PluginCheck,
  HeartbeatCheck,
  JourneyCheck,
]);
export type CheckDefinition = Static<typeof CheckDefinition>;
export type CheckType = CheckDefinition['type'];

/** Types added after the first release. Agents get them only if their keepalives announce support. */
export const LATER_CHECK_TYPES: readonly CheckType[] = ['journey', 'plugin'];

/** The check's target, for display and for the record's subject. */
export function targetOf(check: CheckDefinition): string {
  switch (check.type) {
    case 'http':
    case 'websocket':
      return check.url;
    case 'dns':
      return `dns:${check.host}?type=${check.dns.recordType}`;
    case 'journey': {
      const { steps } = check.journey;
      const count = steps.length === 1 ? '1 step' : `${steps.length} steps`;
      return `${steps[0]?.url ?? ''} (${count})`;
    }
    case 'icmp':
      return `icmp://${check.host}`;
    case 'plugin':
      return pluginTarget(check);
    case 'heartbeat':
      return 'cron' in check.heartbeat
        ? `heartbeat at ${check.heartbeat.cron} (${check.heartbeat.timezone})`
        : `heartbeat every ${check.heartbeat.periodMs / 1_000}s`;
    case 'tcp':
    case 'tls':
    case 'grpc':
    case 'smtp': {
      const host = check.host.includes(':') ? `[${check.host}]` : check.host;
      return `${check.type}://${host}:${check.port}`;
    }
  }
}
