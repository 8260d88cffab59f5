/** The key for Web Push subscriptions, each of which is a channel. */
import { WebPushKey } from '@trustmonitor/protocol';
import { vapidKeysOf } from '../../../alerts/channels/vapid.ts';
import type { ApiContext, Router } from '../context.ts';

export function webPushRoutes(app: Router, { secretBox }: ApiContext): void {
  app.get(
    '/v1/web-push/key',
    {
      config: { scope: 'channels:read' },
      schema: {
        summary: 'Get the public key for Web Push subscriptions',
        tags: ['channels'],
        response: { 200: WebPushKey },
      },
    },
    () => ({ publicKey: vapidKeysOf(secretBox).publicKey }),
  );
}
