/** `deliver`, with a test key. */
import { deliver as deliverWith } from '../../src/recipients/channels/registry.ts';
import { vapidKeysOf } from '../../src/recipients/channels/vapid.ts';
import { SecretBox } from '../../src/platform/runtime/secret-box.ts';

export const VAPID = vapidKeysOf(new SecretBox(Buffer.alloc(32, 7)));

type Given = Parameters<typeof deliverWith>;

export const deliver = (
  channel: Given[0],
  message: Given[1],
  signal: AbortSignal,
  more: Partial<Given[2]> = {},
) => deliverWith(channel, message, { signal, vapid: VAPID, ...more });
