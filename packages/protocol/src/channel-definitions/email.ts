/** Email, handed to an SMTP server. */
import Type from 'typebox';
import { Host, Port } from '../check-definitions/common.ts';
import { badField } from '../parsing/bad-field.ts';
import { requirePair } from '../check-definitions/input.ts';
import { Line, PublicUrl } from './common.ts';
import { channelKind, optionalSecret } from './kind.ts';

const MailAddress = Type.String({
  pattern: '^[^\\s<>@,;:"()\\[\\]\\\\]{1,64}@[^\\s<>@,;:"()\\[\\]\\\\]{1,255}$',
  patternErrorMessage: 'must be an address such as alerts@example.com',
  description: 'An address, such as alerts@example.com.',
});

const Copies = Type.Optional(Type.Array(MailAddress, { minItems: 1, maxItems: 20 }));

const OAUTH_FIELDS = ['clientId', 'clientSecret', 'tenantId', 'refreshToken', 'apiUrl'] as const;
type LoginField = (typeof OAUTH_FIELDS)[number] | 'username' | 'password';

const NEEDED: Readonly<Record<'microsoft' | 'google', readonly LoginField[]>> = {
  microsoft: ['username', 'tenantId', 'clientId', 'clientSecret'],
  google: ['username', 'clientId', 'clientSecret', 'refreshToken'],
};

function checkLogin(
  input: Partial<Record<LoginField, unknown>>,
  oauth?: keyof typeof NEEDED,
): void {
  if (oauth === undefined) {
    const stray = OAUTH_FIELDS.find((field) => input[field] !== undefined);
    if (stray !== undefined) throw badField(`/${stray}`, 'needs oauth: microsoft or oauth: google');
    requirePair(input, 'username', 'password');
    return;
  }
  for (const field of ['username', 'password', ...OAUTH_FIELDS] as const) {
    const [isNeeded, isGiven] = [NEEDED[oauth].includes(field), input[field] !== undefined];
    if (field === 'apiUrl' || isNeeded === isGiven) continue;
    throw badField(`/${field}`, `is ${isNeeded ? 'required' : 'not used'} with oauth: ${oauth}`);
  }
}

const WITH_OAUTH = { when: ['oauth', 'microsoft', 'google'] } as const;

export const EMAIL = channelKind('email', {
  label: 'Email (SMTP)',
  traits: {
    perGroup: 'summary',
    isPaging: false,
    isPhone: false,
    isProgram: false,
    needsRequestPerAlert: false,
    mergesByKey: false,
    postsToAckLink: false,
    canBePersonal: false,
    isHosted: false,
  },
  destination: [],
  fields: {
    host: Host,
    /** 587 by default, 465 for `tls`, 25 for `none`. */
    port: Type.Optional(Port),
    /** `tls` on port 465, else `starttls`. Both refuse to send over a connection that is not safe. */
    security: Type.Optional(Type.Enum(['starttls', 'tls', 'none'])),
    /** PEM certificates to trust instead of the system roots. The server's own is trusted under any name. */
    ca: Type.Optional(Type.String({ pattern: '^\\s*-----BEGIN ', maxLength: 65_536 })),
    username: Type.Optional(Line(256)),
    from: MailAddress,
    to: Type.Array(MailAddress, { minItems: 1, maxItems: 20 }),
    cc: Copies,
    bcc: Copies,
    clientName: Type.Optional(
      Type.String({
        pattern: '^[A-Za-z0-9][A-Za-z0-9.-]{0,252}$',
        patternErrorMessage: 'must be a host name, such as monitor.example.com',
        description: 'The name in the greeting (EHLO).',
      }),
    ),
    maxPerMinute: Type.Optional(
      Type.Integer({
        minimum: 2,
        maximum: 1_000_000,
        description:
          'How many mails a minute the server takes from this login. Alerts never wait for it.',
      }),
    ),
    maxPerHour: Type.Optional(
      Type.Integer({
        minimum: 10,
        maximum: 100_000_000,
        description:
          'How many recipients an hour the server takes from this login. A tenth is kept for alerts.',
      }),
    ),
    maxPerDay: Type.Optional(
      Type.Integer({
        minimum: 10,
        maximum: 100_000_000,
        description:
          'How many recipients a day the server takes from this login. A tenth is kept for alerts.',
      }),
    ),
    oauth: Type.Optional(
      Type.Enum(['microsoft', 'google'], { description: 'Signs in with OAuth 2, not a password.' }),
    ),
    tenantId: Type.Optional(
      Type.String({
        pattern: '^[A-Za-z0-9][A-Za-z0-9.-]{0,252}$',
        patternErrorMessage: 'must be the ID or the domain of the tenant',
        description: 'For OAuth with Microsoft.',
      }),
    ),
    clientId: Type.Optional(Line(256)),
    /** Replaces the provider's address for access tokens. */
    apiUrl: Type.Optional(PublicUrl),
  },
  secrets: {
    password: optionalSecret(),
    clientSecret: optionalSecret(),
    refreshToken: optionalSecret(),
  },
  form: {
    host: { hint: 'Your mail server, such as smtp.example.com.' },
    port: { isBasic: true, hint: 'Usually 587 or 465.' },
    username: { isBasic: true },
    password: { isBasic: true, when: ['oauth', ''] },
    from: {},
    to: {},
    security: { choices: { '': 'Automatic', starttls: 'STARTTLS', tls: 'TLS', none: 'None' } },
    oauth: {
      label: 'Sign in with',
      choices: { '': 'Password', microsoft: 'Microsoft (OAuth)', google: 'Google (OAuth)' },
    },
    maxPerMinute: {
      label: 'Mails a minute',
      hint: 'Your provider’s limit. By default 30 at mailbox providers, and 600 elsewhere.',
    },
    maxPerHour: { label: 'Mails an hour', hint: 'Your provider’s limit, if it has one.' },
    maxPerDay: {
      label: 'Mails a day',
      hint: 'Your provider’s limit. Needed for more than 40 mails a day besides alerts.',
    },
    tenantId: { when: ['oauth', 'microsoft'] },
    clientId: WITH_OAUTH,
    clientSecret: WITH_OAUTH,
    refreshToken: { when: ['oauth', 'google'] },
    apiUrl: { ...WITH_OAUTH, label: 'Token URL' },
  },
  check(input) {
    checkLogin(input, input.oauth);
    if (input.security === 'none' && input.username !== undefined) {
      const field = input.oauth === undefined ? '/password' : '/oauth';
      throw badField(field, 'would be sent in the clear: use starttls or tls');
    }
  },
});
