/** This browser as a notification channel. */
import { Unchecked, get, write } from '../api/client.ts';
import { trustedScript } from '../model/trusted-script.ts';

/** False over plain HTTP (except localhost), and on iOS until the console is on the home screen. */
export const canSubscribe = (): boolean =>
  'serviceWorker' in navigator && 'PushManager' in globalThis && 'Notification' in globalThis;

/** Creates a channel of the team, and returns its id. */
export async function subscribeThisBrowser(): Promise<string> {
  const channel = await channelOfThisBrowser();
  await write('POST', '/v1/channels', new Unchecked(channel));
  return channel.id;
}

/** Requests permission, and subscribes. */
export async function channelOfThisBrowser() {
  if ((await Notification.requestPermission()) !== 'granted') {
    throw new Error('This browser blocks notifications. Allow them in its settings for this site.');
  }
  const registration = await navigator.serviceWorker.register(
    trustedScript('/push-worker.js') as string,
  );
  await navigator.serviceWorker.ready;
  const { publicKey } = await get('/v1/web-push/key');
  // An existing subscription may use a different key.
  await (await registration.pushManager.getSubscription())?.unsubscribe();
  const subscription = await registration.pushManager.subscribe({
    userVisibleOnly: true,
    applicationServerKey: publicKey,
  });
  return channelOf(subscription.toJSON());
}

function channelOf({ endpoint = '', keys = {} }: PushSubscriptionJSON) {
  const { p256dh, auth } = keys;
  const id = `browser-${crypto.randomUUID().slice(0, 8)}`;
  const device = deviceOf(navigator.userAgent);
  return { id, type: 'webpush', site: location.origin, device, url: endpoint, p256dh, auth };
}

const BROWSERS = ['Edg', 'Firefox', 'Chrome', 'Safari'];
const SYSTEMS = ['Android', 'iPhone', 'iPad', 'Windows', 'Mac', 'Linux'];

/** `Chrome on Android` */
function deviceOf(userAgent: string): string {
  const nameIn = (names: readonly string[]) => names.find((name) => userAgent.includes(name));
  const browser = nameIn(BROWSERS)?.replace('Edg', 'Edge') ?? 'Browser';
  const system = nameIn(SYSTEMS);
  return system === undefined ? browser : `${browser} on ${system}`;
}
