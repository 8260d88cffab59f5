/**
 * The key that identifies this network to push services (VAPID, RFC 8292). It is derived from the
 * secret key, so all coordinators share it, and subscriptions survive a restore.
 */
import { createECDH } from 'node:crypto';
import type { VapidKeys } from '@trustmonitor/channels';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';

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
