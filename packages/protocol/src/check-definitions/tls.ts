import Type, { type Static } from 'typebox';
import { Strict } from '../schema.ts';
import { CheckCommon, Host, IpFamily, Port, TlsSettings } from './common.ts';
import {
  completeTls,
  hostOf,
  IpFamilyInput,
  portOf,
  type SecretCollector,
  type TargetInput,
  TlsInput,
} from './input.ts';
import { describeEndpoint } from './endpoint.ts';
import { checkKind, PROBE_SUBJECTS, TLS_SUBJECTS } from './kind.ts';
import { withoutNull } from './written-fields.ts';

const TLS_PORT = 443;

const Alpn = Type.Array(Type.String({ pattern: '^[\\x21-\\x7e]{1,64}$', examples: ['h2'] }), {
  maxItems: 8,
});

/** A TLS handshake. */
export const TlsCheck = Strict({
  type: Type.Literal('tls'),
  host: Host,
  port: Port,
  ...CheckCommon,
  tls: Strict({
    ...TlsSettings.properties,
    /** Protocols to offer (RFC 7301), the preferred one first. */
    alpn: Alpn,
    ipFamily: IpFamily,
  }),
});
export type TlsCheck = Static<typeof TlsCheck>;

export const TlsCheckInput = Strict({
  ...TlsInput.properties,
  alpn: Type.Optional(Alpn),
  ipFamily: IpFamilyInput,
});
export type TlsCheckInput = Static<typeof TlsCheckInput>;

function completeTlsCheck(
  target: TargetInput,
  input: TlsCheckInput,
  common: CheckCommon,
  secrets: SecretCollector,
): TlsCheck {
  return {
    type: 'tls',
    host: hostOf(target, 'tls'),
    port: portOf(target, 'tls', TLS_PORT),
    ...common,
    tls: {
      ...completeTls(input, 'tls', secrets),
      alpn: input.alpn ?? [],
      ipFamily: input.ipFamily ?? 'any',
    },
  };
}

export const TLS = checkKind('tls', {
  label: 'Certificate',
  hint: 'TLS and its expiry',
  since: '0.1.0',
  target: { field: 'host', port: TLS_PORT },
  editor: { tls: { at: '/tls' } },
  schemes: ['tls'],
  input: { tls: TlsCheckInput },
  definition: TlsCheck,
  subjects: [...PROBE_SUBJECTS, ...TLS_SUBJECTS],
  uses: ['ipFamily', 'addresses', 'expect'],
  complete: (input, { common, secrets, ipFamily }) =>
    completeTlsCheck(input, { ipFamily, ...input.tls }, common, secrets),
  written: ({ tls }) => ({ tls: withoutNull(tls) }),
  describeTarget: describeEndpoint,
  embeddedIn: ({ tls }) => [{ pointer: '/tls', tls }],
});
