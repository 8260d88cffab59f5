/** Codes from an authenticator app (RFC 6238), as the second factor of a password. */
import { TrustMonitorError, type TotpOffer, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectCredentials, spendTotpStep } from '../../../platform/accounts/credentials-table.ts';
import type { AccountDeps } from './parts.ts';

const STEP_MS = 30_000;

export async function offerTotp(email: string, network: string): Promise<TotpOffer> {
  const { Secret, TOTP } = await import('otpauth');
  const secret = new Secret({ size: 20 });
  const totp = new TOTP({ issuer: `TrustMonitor ${network}`, label: email, secret });
  return { secret: secret.base32, uri: totp.toString() };
}

export const sealTotp = ({ secretBox }: AccountDeps, account: Uuid7, secret: string): string =>
  secretBox.seal(`account ${account}`, 'totp', secret);

/** True if the account has no second factor. Spends the code. Throws `auth.code_required`. */
export async function passesTotp(
  tx: Queryable,
  { secretBox, clock }: AccountDeps,
  account: Uuid7,
  code: string | undefined,
): Promise<boolean> {
  const { sealedTotp } = await selectCredentials(tx, account);
  if (sealedTotp === null) return true;
  if (code === undefined) {
    throw new TrustMonitorError('auth.code_required', 'enter the code from your authenticator app');
  }
  const { TOTP } = await import('otpauth');
  const totp = new TOTP({ secret: secretBox.open(`account ${account}`, 'totp', sealedTotp) });
  const timestamp = clock();
  const delta = totp.validate({ token: code.replace(' ', ''), timestamp, window: 1 });
  return delta !== null && spendTotpStep(tx, account, Math.floor(timestamp / STEP_MS) + delta);
}

export const wrongCode = (): TrustMonitorError =>
  new TrustMonitorError('auth.refused', 'the code is wrong, or has been used', {
    where: '/totp',
    hint: 'Wait for the next code. If the app is lost, ask an admin for a reset link.',
  });
