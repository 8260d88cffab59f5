/** An invitation, or a link that resets a person's sign-in. */
import type { Letter } from '@trustmonitor/channels';
import type { LinkPurpose } from '../../platform/accounts/credentials-table.ts';

interface SignInLink {
  readonly purpose: LinkPurpose;
  readonly by: string;
  readonly url: string;
}

export function writeSignInLink(
  { purpose, by, url }: SignInLink,
  lifetime: string,
  network: string,
): Letter {
  const place = `TrustMonitor (${network})`;
  const lead = {
    invitation: `${by} has invited you to ${place}.`,
    recovery: `${by} has created a reset link for your account at ${place}.`,
    reset: `Somebody asked to reset your sign-in at ${place}. If it was not you, ignore this mail.`,
  }[purpose];
  return {
    title: purpose === 'invitation' ? `Join ${place}` : `Reset your sign-in at ${place}`,
    lead,
    links: [{ label: 'Create a passkey or a password', url }],
    footer: { lead: `The link works once, for ${lifetime}.` },
  };
}
