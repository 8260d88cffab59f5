import Type, { type Static } from 'typebox';
import { Nullable, Strict } from '../schema.ts';
import { CheckCommon, Host, IpFamily, Port, SentHeaders, TlsSettings } from './common.ts';
import {
  completeHeaders,
  completeTls,
  HeadersInput,
  hostOf,
  IpFamilyInput,
  portOf,
  type SecretCollector,
  type TargetInput,
  TlsInput,
} from './input.ts';
import { describeEndpoint } from './endpoint.ts';
import { checkKind, PROBE_SUBJECTS } from './kind.ts';
import { withoutNull } from './written-fields.ts';

const TLS_PORT = 443;

const Service = Type.String({ maxLength: 512 });

/** `grpc.health.v1.Health/Check`: up when the service says `SERVING`. */
export const GrpcCheck = Strict({
  type: Type.Literal('grpc'),
  host: Host,
  port: Port,
  ...CheckCommon,
  grpc: Strict({
    /** The service to ask about; empty for the server as a whole. */
    service: Service,
    headers: SentHeaders,
    ipFamily: IpFamily,
    /** Null: plaintext HTTP/2. */
    tls: Nullable(TlsSettings),
  }),
});
export type GrpcCheck = Static<typeof GrpcCheck>;

export const GrpcInput = Strict({
  service: Type.Optional(Service),
  headers: Type.Optional(HeadersInput),
  ipFamily: IpFamilyInput,
  /** `false` for plaintext; by default TLS with the public roots. */
  tls: Type.Optional(Type.Union([Type.Literal(false), TlsInput])),
});
export type GrpcInput = Static<typeof GrpcInput>;

function completeGrpc(
  target: TargetInput,
  input: GrpcInput,
  common: CheckCommon,
  secrets: SecretCollector,
): GrpcCheck {
  return {
    type: 'grpc',
    host: hostOf(target, 'grpc'),
    port: portOf(target, 'grpc', input.tls === false ? undefined : TLS_PORT),
    ...common,
    grpc: {
      service: input.service ?? '',
      headers: completeHeaders(input.headers ?? {}, 'grpc', secrets),
      ipFamily: input.ipFamily ?? 'any',
      tls: input.tls === false ? null : completeTls(input.tls, 'grpc', secrets),
    },
  };
}

export const GRPC = checkKind('grpc', {
  label: 'gRPC',
  hint: 'health service',
  since: '0.1.0',
  target: { field: 'host', port: TLS_PORT },
  editor: { fields: { '/grpc/service': 'Service' }, tls: { at: '/grpc/tls' } },
  schemes: ['grpc'],
  input: { grpc: GrpcInput },
  definition: GrpcCheck,
  subjects: [...PROBE_SUBJECTS, 'cert.daysLeft'],
  uses: ['ipFamily', 'addresses', 'expect'],
  complete: (input, { common, secrets, ipFamily }) =>
    completeGrpc(input, { ipFamily, ...input.grpc }, common, secrets),
  written: ({ grpc }) => ({ grpc: withoutNull({ ...grpc, tls: grpc.tls ?? false }) }),
  describeTarget: describeEndpoint,
  embeddedIn: ({ grpc }) => [{ pointer: '/grpc/tls', tls: grpc.tls }],
});
