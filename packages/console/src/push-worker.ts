/** Shows notifications that come by Web Push, also while no page of the console is open. */

/** As `packages/coordinator/src/alerts/channels/web-push.ts` sends it. */
interface Pushed {
  readonly title: string;
  readonly body: string;
  /** The same for all about one alert: the newest takes the place of the one before. */
  readonly tag: string;
  readonly url: string;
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
}
interface WorkerScope {
  readonly registration: ServiceWorkerRegistration;
  readonly clients: { openWindow(url: string): Promise<unknown> };
  addEventListener(type: 'push', listener: (event: PushEvent) => void): void;
  addEventListener(type: 'notificationclick', listener: (event: NotificationClick) => void): void;
}
const worker = globalThis as unknown as WorkerScope;

worker.addEventListener('push', (event) => {
  const { title, body, tag, url } = (event.data?.json() ?? {}) as Partial<Pushed>;
  const options = {
    body: body ?? '',
    tag: tag ?? '',
    data: url ?? '/',
    renotify: tag !== undefined,
  };
  // Browsers take the subscription from who shows nothing.
  event.waitUntil(worker.registration.showNotification(title ?? 'TrustMonitor', options));
});

worker.addEventListener('notificationclick', (event) => {
  event.notification.close();
  event.waitUntil(worker.clients.openWindow(String(event.notification.data)));
});
