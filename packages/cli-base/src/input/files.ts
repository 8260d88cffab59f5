/** Reads untrusted files with a size limit. */
import { MAX_ROOT_FILE_BYTES } from '@trustmonitor/evidence';
import {
  quoteError,
  decodeText,
  parserOf,
  RootFile,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { readWithin } from '../read-within.ts';

const rootFileParser = parserOf(RootFile, 'input.malformed');

/** Throws `input.malformed` or `input.too_large`, naming the file. */
export async function readRootFile(path: string): Promise<RootFile> {
  const bytes = await readBounded(path, MAX_ROOT_FILE_BYTES, 'root file');
  try {
    return rootFileParser.parseJson(decodeText(bytes), `the root file ${path}`);
  } catch (cause) {
    throw new TrustMonitorError('input.malformed', quoteError(cause), {
      where: path,
      hint: '`trustmonitor keys root` prints a root file; get it in a way that you trust',
      cause,
    });
  }
}

/** Throws `input.malformed` or `input.too_large`, naming the file. */
export async function readBounded(
  path: string,
  maxBytes: number,
  what: string,
): Promise<Uint8Array> {
  const bytes = await readWithin(path, maxBytes).catch((cause: unknown) => {
    throw new TrustMonitorError('input.malformed', `the ${what} ${path} cannot be read`, {
      where: path,
      hint: 'check the path and who may read it',
      cause,
    });
  });
  if (bytes === null) {
    throw new TrustMonitorError('input.too_large', `${path} is larger than ${maxBytes} bytes`, {
      where: path,
      hint: `no ${what} is that large`,
    });
  }
  return bytes;
}
