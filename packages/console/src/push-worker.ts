/** Shows Web Push notifications, even while the console is closed. */

/** As `packages/channels/src/senders/web-push.ts` sends it. */
interface Pushed {
  readonly title: string;
  readonly body: string;
  /** Identifies the alert, so that a new notification replaces the previous one. */
  readonly tag: string;
  readonly url: string;
  readonly silent: boolean;
  /** A POST to it acknowledges the alert. */
  readonly acknowledge: string;
}

/** The service worker types that we use; the compiler has only the DOM's. */
interface Extendable extends Event {
  waitUntil(work: Promise<unknown>): void;
}
interface PushEvent extends Extendable {
  readonly data: { json(): unknown } | null;
}
interface NotificationClick extends Extendable {
  readonly notification: Notification;
  /** The button, which is named by its address; empty for the notification itself. */
  readonly action?: string;
}
interface WorkerScope {
  readonly registration: ServiceWorkerRegistration;
  readonly clients: { openWindow(url: string): Promise<unknown> };
  addEventListener(type: 'push', listener: (event: PushEvent) => void): void;
  addEventListener(type: 'notificationclick', listener: (event: NotificationClick) => void): void;
}
const worker = globalThis as unknown as WorkerScope;

worker.addEventListener('push', (event) => {
  const { title, body, tag, url, silent, acknowledge } = (event.data?.json() ??
    {}) as Partial<Pushed>;
  const options = {
    body: body ?? '',
    tag: tag ?? '',
    data: url ?? worker.registration.scope,
    ...(silent === true && { silent }),
    renotify: tag !== undefined,
    ...(acknowledge !== undefined && { actions: [{ action: acknowledge, title: 'Acknowledge' }] }),
  };
  // Browsers revoke the subscription if a push shows no notification.
  event.waitUntil(worker.registration.showNotification(title ?? 'TrustMonitor', options));
});

worker.addEventListener('notificationclick', (event) => {
  event.notification.close();
  const { action = '', notification } = event;
  event.waitUntil(
    action === '' ? worker.clients.openWindow(String(notification.data)) : acknowledgeBy(action),
  );
});

/** If that fails, the link's page says why. */
async function acknowledgeBy(url: string): Promise<void> {
  const answer = await fetch(url, { method: 'POST' }).catch(() => null);
  if (answer?.ok !== true) await worker.clients.openWindow(url);
}
