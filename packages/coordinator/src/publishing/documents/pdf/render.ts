/**
 * Renders PDFs in a thread, one after another. Loading PDFKit or a large font, decoding a logo and compressing an
 * attachment cannot be divided into slices. The thread ends when it is idle, which gives its memory back.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Printable } from './draw.ts';

export type { Printable };

const THREAD = import.meta.resolve('../../../pdf-thread.ts');
const IDLE_MS = 3_000;
const LIMIT_MS = 180_000;

let thread: Worker | null = null;
let idle: NodeJS.Timeout | undefined;
let queue: Promise<unknown> = Promise.resolve();

export function renderPdf(document: Printable): Promise<Buffer> {
  const rendered = queue.then(() => renderNext(document));
  queue = rendered.catch(() => undefined);
  return rendered;
}

async function renderNext(document: Printable): Promise<Buffer> {
  clearTimeout(idle);
  // An error also rejects `once`. Without a listener, one at any other time would end the process.
  thread ??= new Worker(new URL(THREAD), { execArgv: [] }).on('error', () => undefined);
  thread.ref();
  try {
    thread.postMessage(document);
    const [bytes] = (await once(thread, 'message', { signal: AbortSignal.timeout(LIMIT_MS) })) as [
      Uint8Array,
    ];
    thread.unref();
    idle = setTimeout(endThread, IDLE_MS).unref();
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  } catch (error) {
    endThread();
    throw error;
  }
}

function endThread(): void {
  void thread?.terminate();
  thread = null;
}
