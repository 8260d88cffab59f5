/** Email, handed to an SMTP server. */
import Type from 'typebox';
import { Host, Port } from '../checks/common.ts';
import { badField, requirePair } from '../checks/input.ts';
import { Line } from './common.ts';
import { channelKind, optionalSecret } from './kind.ts';

const MailAddress = Type.String({
  pattern: '^[^\\s<>@,;:"()\\[\\]\\\\]{1,64}@[^\\s<>@,;:"()\\[\\]\\\\]{1,255}$',
  patternErrorMessage: 'must be an address such as alerts@example.com',
  description: 'An address, such as alerts@example.com.',
});

export const EMAIL = channelKind('email', {
  label: 'Email (SMTP)',
  fields: {
    host: Host,
    /** 587 by default, 465 for `tls`, 25 for `none`. */
    port: Type.Optional(Port),
    /** `starttls` (default) and `tls` refuse to send anything over a connection that is not safe. */
    security: Type.Optional(Type.Enum(['starttls', 'tls', 'none'])),
    /** PEM certificates to trust instead of the system roots. */
    ca: Type.Optional(Type.String({ pattern: '^\\s*-----BEGIN ', maxLength: 65_536 })),
    username: Type.Optional(Line(256)),
    from: MailAddress,
    to: Type.Array(MailAddress, { minItems: 1, maxItems: 20 }),
  },
  secrets: { password: optionalSecret() },
  check(input) {
    requirePair(input, 'username', 'password');
    if (input.security === 'none' && input.password !== undefined) {
      throw badField('/password', 'would be sent in the clear: use starttls or tls');
    }
  },
});
