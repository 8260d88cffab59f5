/**
 * One stream of events for all tabs of a browser, which opens only six connections to a server over
 * HTTP/1.1.
 *
 * A tab posts `open` to subscribe and `close` to leave. The stream lives while any tab is subscribed.
 * If the browser gives it up, it is reported as closed, and the next `open` starts another.
 */
import type { FromWorker, ToWorker } from './api/shared-source.ts';

interface WorkerScope {
  addEventListener(type: 'connect', listener: (event: MessageEvent) => void): void;
}

const tabs = new Set<MessagePort>();
let source: EventSource | null = null;
/** The event names to forward. */
let names: readonly string[] = [];

const emit = (message: FromWorker): void => {
  for (const tab of tabs) tab.postMessage(message);
};

function connect(): EventSource {
  // Relative to this script, which may be under a sub-path.
  const opened = new EventSource('v1/events?sample=true');
  opened.addEventListener('open', () => emit({ is: 'open' }));
  opened.addEventListener('error', () => {
    const isClosed = opened.readyState === EventSource.CLOSED;
    if (isClosed && source === opened) source = null;
    emit({ is: 'error', isClosed });
  });
  for (const name of names) {
    opened.addEventListener(name, ({ data }: MessageEvent<string>) => {
      emit({ is: 'event', name, data });
    });
  }
  return opened;
}

function answer(tab: MessagePort, message: ToWorker): void {
  if (message.is === 'close') {
    tabs.delete(tab);
    if (tabs.size > 0) return;
    source?.close();
    source = null;
    return;
  }
  tabs.add(tab);
  names = message.names;
  if (source === null) source = connect();
  else if (source.readyState === EventSource.OPEN)
    tab.postMessage({ is: 'open' } satisfies FromWorker);
}

(globalThis as unknown as WorkerScope).addEventListener('connect', ({ ports }) => {
  const [tab] = ports;
  if (tab === undefined) return;
  tab.addEventListener('message', ({ data }: MessageEvent<ToWorker>) => answer(tab, data));
  tab.start();
});
