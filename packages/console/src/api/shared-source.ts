/** A tab's connection to the event stream that all tabs share. */
import { LIVE_EVENT_TYPES } from '@trustmonitor/protocol';
import { trustedScript } from '../model/trusted-script.ts';
import type { Source } from './feed.ts';

export type ToWorker =
  | { readonly is: 'open'; readonly names: readonly string[] }
  | { readonly is: 'close' };
export type FromWorker =
  | { readonly is: 'open' }
  | { readonly is: 'error'; readonly isClosed: boolean }
  | { readonly is: 'event'; readonly name: string; readonly data: string };

const NAMES = ['stream.reset', ...LIVE_EVENT_TYPES];

let isBroken = false;

/** Some mobile browsers lack shared workers; there each tab opens its own stream. */
export const canShare = (): boolean => 'SharedWorker' in globalThis && !isBroken;

export function sharedSource(): Source {
  const worker = new SharedWorker(trustedScript('/event-worker.js') as string, 'events');
  const { port } = worker;
  const listeners = new Map<string, ((event: { readonly data: string }) => void)[]>();
  let isClosed = false;
  const emit = (name: string, data = ''): void => {
    for (const listener of listeners.get(name) ?? []) listener({ data });
  };
  port.addEventListener('message', ({ data: message }: MessageEvent<FromWorker>) => {
    if (isClosed) return;
    if (message.is === 'error') isClosed = message.isClosed;
    if (message.is === 'event') emit(message.name, message.data);
    else emit(message.is);
  });
  // The worker's script failed to load: open the next stream directly.
  worker.addEventListener('error', () => {
    isBroken = true;
    isClosed = true;
    emit('error');
  });
  port.start();
  const post = (message: ToWorker): void => port.postMessage(message);
  post({ is: 'open', names: NAMES });
  return {
    addEventListener: (type, listener) => {
      listeners.set(type, [...(listeners.get(type) ?? []), listener]);
    },
    close: () => {
      isClosed = true;
      post({ is: 'close' });
      port.close();
    },
    isClosed: () => isClosed,
  };
}
