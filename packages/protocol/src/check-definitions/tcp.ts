import Type, { type Static } from 'typebox';
import { Nullable, Strict } from '../schema.ts';
import { CheckCommon, Hex, Host, IpFamily, Port, SentText, TlsSettings } from './common.ts';
import {
  completeTls,
  hostOf,
  IpFamilyInput,
  portOf,
  type SecretCollector,
  type TargetInput,
  TextInput,
  TlsInput,
} from './input.ts';
import { describeEndpoint } from './endpoint.ts';
import { checkKind, CONTENT_SUBJECTS, PROBE_SUBJECTS, TLS_SUBJECTS } from './kind.ts';
import { withoutNull } from './written-fields.ts';
import { OfFormat5 } from '../evidence-formats.ts';
import { badField } from '../parsing/bad-field.ts';

/** A regular expression (RE2) that what was received since the last step must match. */
const Expect = Strict({ expect: Type.String({ minLength: 1, maxLength: 1_000 }) });
const StartTls = Strict({ startTls: Type.Literal(true) });
const SendHex = Strict({ sendHex: OfFormat5(Hex) });
/** Bytes that what was received since the last step must contain. */
const ExpectHex = Strict({ expectHex: OfFormat5(Hex) });
const MAX_STEPS = 32;

export const TcpStep = Type.Union([
  Expect,
  Strict({ send: SentText }),
  StartTls,
  SendHex,
  ExpectHex,
]);
export type TcpStep = Static<typeof TcpStep>;

/** A connection, and optionally a conversation over it. */
export const TcpCheck = Strict({
  type: Type.Literal('tcp'),
  host: Host,
  port: Port,
  ...CheckCommon,
  tcp: Strict({
    /** True: TLS from the first byte, as for IMAPS. `startTls` in the script does it later. */
    implicitTls: Type.Boolean(),
    script: Type.Array(TcpStep, { maxItems: MAX_STEPS }),
    ipFamily: IpFamily,
    tls: Nullable(TlsSettings),
  }),
});
export type TcpCheck = Static<typeof TcpCheck>;

export const TcpInput = Strict({
  implicitTls: Type.Optional(Type.Boolean()),
  script: Type.Optional(
    Type.Array(Type.Union([Expect, Strict({ send: TextInput }), StartTls, SendHex, ExpectHex]), {
      maxItems: MAX_STEPS,
    }),
  ),
  ipFamily: IpFamilyInput,
  tls: Type.Optional(TlsInput),
});
export type TcpInput = Static<typeof TcpInput>;

function completeTcp(
  target: TargetInput,
  input: TcpInput,
  common: CheckCommon,
  secrets: SecretCollector,
): TcpCheck {
  if (common.expect === 'down' && (input.script ?? []).length > 0) {
    throw badField('/tcp/script', 'cannot be run on a target that is expected down');
  }
  const script = (input.script ?? []).map((step, i) =>
    'send' in step ? { send: secrets.publish(step.send, `tcp.script.${i}.send`) } : step,
  );
  const implicitTls = input.implicitTls ?? false;
  const speaksTls = implicitTls || script.some((step) => 'startTls' in step);
  return {
    type: 'tcp',
    host: hostOf(target, 'tcp'),
    port: portOf(target, 'tcp'),
    ...common,
    tcp: {
      implicitTls,
      script,
      ipFamily: input.ipFamily ?? 'any',
      tls: speaksTls ? completeTls(input.tls, 'tcp', secrets) : null,
    },
  };
}

export const TCP = checkKind('tcp', {
  label: 'Port',
  hint: 'TCP',
  since: '0.1.0',
  target: { field: 'host', port: 'required' },
  editor: {
    suggestedBy: 'port',
    fields: { '/tcp/implicitTls': 'Connect with TLS' },
    tls: {
      at: '/tcp/tls',
      note: 'These are saved only if the check connects with TLS, or its script starts TLS.',
    },
  },
  schemes: ['tcp'],
  input: { tcp: TcpInput },
  definition: TcpCheck,
  subjects: [...PROBE_SUBJECTS, ...CONTENT_SUBJECTS, ...TLS_SUBJECTS],
  uses: ['ipFamily', 'addresses', 'expect'],
  complete: (input, { common, secrets, ipFamily }) =>
    completeTcp(input, { ipFamily, ...input.tcp }, common, secrets),
  written: ({ tcp }) => ({ tcp: withoutNull(tcp) }),
  mayHaveSideEffects: ({ tcp }) => tcp.script.some((step) => 'send' in step || 'sendHex' in step),
  describeTarget: describeEndpoint,
  embeddedIn: ({ tcp }) => [
    ...tcp.script.flatMap((step, i) =>
      'expect' in step ? [{ pointer: `/tcp/script/${i}/expect`, pattern: step.expect }] : [],
    ),
    { pointer: '/tcp/tls', tls: tcp.tls },
  ],
});
