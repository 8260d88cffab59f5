/** The thread that answers each document with its PDF. A failure ends it: see `publishing/documents/pdf/render.ts`. */
import { delimiter, join } from 'node:path';
import { parentPort } from 'node:worker_threads';
import { drawPdf, type Printable } from './publishing/documents/pdf/draw.ts';

const { HOME = '', WINDIR, XDG_DATA_HOME, XDG_DATA_DIRS } = process.env;
const DATA_FOLDERS = [
  XDG_DATA_HOME ?? join(HOME || '/', '.local/share'),
  ...(XDG_DATA_DIRS ?? `/usr/local/share${delimiter}/usr/share`).split(delimiter),
];
const FONT_FOLDERS = [
  ...DATA_FOLDERS.map((folder) => join(folder, 'fonts')),
  '/System/Library/Fonts',
  '/Library/Fonts',
  ...(WINDIR === undefined ? [] : [join(WINDIR, 'Fonts')]),
];

parentPort?.on('message', (document: Printable) => {
  drawPdf(document, FONT_FOLDERS).then(
    (bytes) => parentPort?.postMessage(bytes),
    // Thrown outside the promise, so that it reaches the parent however rejections are handled.
    (error: unknown) =>
      setImmediate(() => {
        throw error;
      }),
  );
});
