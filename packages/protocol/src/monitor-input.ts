/** The input form of monitors, in YAML and the API. */
import Type, { type Static } from 'typebox';
import { AnomaliesInput } from './anomalies.ts';
import { AssertionsInput } from './assertion.ts';
import type { CheckDefinition } from './check.ts';
import { DnsInput } from './checks/dns.ts';
import { GrpcInput } from './checks/grpc.ts';
import { HeartbeatInput } from './checks/heartbeat.ts';
import { EvidenceInput, HttpInput } from './checks/http.ts';
import { IcmpInput } from './checks/icmp.ts';
import { DurationInput, IpFamilyInput } from './checks/input.ts';
import { StepsInput } from './checks/journey.ts';
import { ArgumentsInput, PluginInput } from './checks/plugin.ts';
import { AddressesInput, ExpectInput } from './checks/reach.ts';
import { SmtpInput } from './checks/smtp.ts';
import { TcpInput } from './checks/tcp.ts';
import { TlsCheckInput } from './checks/tls.ts';
import { WebsocketInput } from './checks/websocket.ts';
import { Nullable, Slug, Strict } from './schema.ts';
import { Dependency } from './selector.ts';
import { ServiceLevelInput } from './service-level.ts';
import { inputParserOf, writtenText } from './text.ts';

/** Check types with a block named after them. */
export const BLOCK_TYPES = [
  'http',
  'tcp',
  'tls',
  'dns',
  'icmp',
  'grpc',
  'websocket',
  'smtp',
  'plugin',
  'heartbeat',
] as const satisfies CheckDefinition['type'][];

const OptionalRounds = Type.Optional(Type.Integer({ minimum: 1, maximum: 20 }));

/** Fields allowed both in `defaults:` and on a monitor. */
const Settings = {
  interval: Type.Optional(DurationInput),
  timeout: Type.Optional(DurationInput),
  retries: Type.Optional(Type.Integer({ minimum: 0, maximum: 5 })),
  mode: Type.Optional(Type.Enum(['rotate', 'all'])),
  regions: Type.Optional(Type.Array(Type.String({ maxLength: 64 }), { minItems: 1, maxItems: 64 })),
  quorum: Type.Optional(Type.Union([Type.String({ maxLength: 16 }), Type.Integer({ minimum: 1 })])),
  confirm: Type.Optional(Strict({ rounds: OptionalRounds, after: Type.Optional(DurationInput) })),
  recover: Type.Optional(Strict({ rounds: OptionalRounds })),
  partial: Type.Optional(
    Type.Enum(['show', 'incident'], {
      description: 'Whether a confirmed `partial` is only shown or opens an incident.',
    }),
  ),
  degradedAfter: Type.Optional(DurationInput),
  ipFamily: IpFamilyInput,
  addresses: AddressesInput,
  evidence: Type.Optional(EvidenceInput),
  anomalies: Type.Optional(AnomaliesInput),
  assertions: Type.Optional(AssertionsInput),
  slo: Type.Optional(Nullable(ServiceLevelInput)),
  alerts: Type.Optional(
    Type.Array(
      Strict({
        notify: Slug,
        after: Type.Optional(DurationInput),
        remindEvery: Type.Optional(DurationInput),
        onResolve: Type.Optional(Type.Boolean()),
      }),
      { maxItems: 16 },
    ),
  ),
};

export const MonitorDefaults = Strict(Settings);
export type MonitorDefaults = Static<typeof MonitorDefaults>;

/** `name` and `url` are enough. Type-specific settings go in a nested block. */
export const MonitorInput = Strict({
  id: Type.Optional(Slug),
  name: writtenText(Type.String({ minLength: 1, maxLength: 200 })),
  group: Type.Optional(writtenText(Type.String({ maxLength: 200 }))),
  labels: Type.Optional(
    Type.Record(Type.String({ maxLength: 63 }), writtenText(Type.String({ maxLength: 200 }))),
  ),
  enabled: Type.Optional(Type.Boolean()),
  type: Type.Optional(Type.Enum([...BLOCK_TYPES, 'journey'])),
  /** For http and websocket; the other kinds take `host` and, mostly, `port`. */
  url: Type.Optional(Type.String({ maxLength: 2_048 })),
  host: Type.Optional(Type.String({ maxLength: 255 })),
  port: Type.Optional(Type.Integer({ minimum: 1, maximum: 65_535 })),
  http: Type.Optional(HttpInput),
  tcp: Type.Optional(TcpInput),
  tls: Type.Optional(TlsCheckInput),
  dns: Type.Optional(DnsInput),
  icmp: Type.Optional(IcmpInput),
  grpc: Type.Optional(GrpcInput),
  websocket: Type.Optional(WebsocketInput),
  smtp: Type.Optional(SmtpInput),
  plugin: Type.Optional(PluginInput),
  arguments: Type.Optional(ArgumentsInput),
  heartbeat: Type.Optional(HeartbeatInput),
  /** For a journey. */
  steps: Type.Optional(StepsInput),
  expect: ExpectInput,
  expected_status: Type.Optional(Type.Integer({ minimum: 100, maximum: 599 })),
  /** Monitor ids or selectors. While one of them is down, this monitor's notifications are held. */
  dependsOn: Type.Optional(Type.Array(Dependency, { maxItems: 32, uniqueItems: true })),
  runbook: Type.Optional(writtenText(Type.String({ maxLength: 2_048 }), 'lines')),
  ...Settings,
});
export type MonitorInput = Static<typeof MonitorInput>;

export const monitorInputParser = inputParserOf(MonitorInput);
