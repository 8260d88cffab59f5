/**
 * The key that identifies this network to push services (VAPID, RFC 8292). It is derived from the
 * secret key, so all coordinators share it, and subscriptions survive a restore.
 */
import { createECDH } from 'node:crypto';
import type { SecretBox } from '../../runtime/secret-box.ts';

export interface VapidKeys {
  /** An uncompressed point of P-256, in base64url: browsers subscribe with it. */
  readonly publicKey: string;
  readonly privateKey: string;
}

export function vapidKeysOf(box: SecretBox): VapidKeys {
  // About one value in four billion is not a valid key for the curve.
  for (let attempt = 1; ; attempt++) {
    const privateKey = box.deriveKey(`web push ${attempt}`);
    const curve = createECDH('prime256v1');
    try {
      curve.setPrivateKey(privateKey);
    } catch {
      continue;
    }
    const publicKey = curve.getPublicKey('base64url', 'uncompressed');
    return { publicKey, privateKey: privateKey.toString('base64url') };
  }
}
