import Type, { type Static } from 'typebox';
import { Nullable, Strict } from '../schema.ts';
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
import { checkKind, CONTENT_SUBJECTS, PROBE_SUBJECTS, TLS_SUBJECTS } from './kind.ts';
import { withoutNull } from './written-fields.ts';

/** `none`: plain. `starttls`: must be offered and must succeed. `implicit`: as on port 465. */
const Security = Type.Enum(['none', 'starttls', 'implicit']);
const EhloName = Type.String({
  pattern: '^[A-Za-z0-9.:\\[\\]-]{1,253}$',
  patternErrorMessage: 'must be a host name such as monitor.example.com',
});

/** Greeting, EHLO and, where asked for, STARTTLS with a second EHLO (RFC 5321, RFC 3207). */
export const SmtpCheck = Strict({
  type: Type.Literal('smtp'),
  host: Host,
  port: Port,
  ...CheckCommon,
  smtp: Strict({
    security: Security,
    ehloName: EhloName,
    ipFamily: IpFamily,
    tls: Nullable(TlsSettings),
  }),
});
export type SmtpCheck = Static<typeof SmtpCheck>;

export const SmtpInput = Strict({
  security: Type.Optional(Security),
  ehloName: Type.Optional(EhloName),
  ipFamily: IpFamilyInput,
  tls: Type.Optional(TlsInput),
});
export type SmtpInput = Static<typeof SmtpInput>;

const DEFAULT_PORT = { none: 25, starttls: 587, implicit: 465 } as const;

function completeSmtp(
  target: TargetInput,
  input: SmtpInput,
  common: CheckCommon,
  secrets: SecretCollector,
): SmtpCheck {
  const security = input.security ?? (target.port === 465 ? 'implicit' : 'none');
  return {
    type: 'smtp',
    host: hostOf(target, 'smtp'),
    port: portOf(target, 'smtp', DEFAULT_PORT[security]),
    ...common,
    smtp: {
      security,
      ehloName: input.ehloName ?? 'trustmonitor.invalid',
      ipFamily: input.ipFamily ?? 'any',
      tls: security === 'none' ? null : completeTls(input.tls, 'smtp', secrets),
    },
  };
}

export const SMTP = checkKind('smtp', {
  label: 'Mail server',
  hint: 'SMTP',
  since: '0.1.0',
  target: { field: 'host', port: DEFAULT_PORT.none },
  editor: {
    fields: { '/smtp/security': 'Security' },
    tls: { at: '/smtp/tls', note: 'These are saved only if the security is starttls or implicit.' },
  },
  schemes: ['smtp'],
  input: { smtp: SmtpInput },
  definition: SmtpCheck,
  subjects: [...PROBE_SUBJECTS, ...CONTENT_SUBJECTS, ...TLS_SUBJECTS],
  uses: ['ipFamily', 'addresses', 'expect'],
  complete: (input, { common, secrets, ipFamily }) =>
    completeSmtp(input, { ipFamily, ...input.smtp }, common, secrets),
  written: ({ smtp }) => ({ smtp: withoutNull(smtp) }),
  describeTarget: describeEndpoint,
  embeddedIn: ({ smtp }) => [{ pointer: '/smtp/tls', tls: smtp.tls }],
});
