/** Reads another tool's files, and explains syntax errors caused by invisible characters. */
import type { SourceFile, SourceText } from '@trustmonitor/import';
import {
  firstSlipIn,
  INPUT_LIMITS,
  inputTooLarge,
  isTrustMonitorError,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { nameFile, readWithin } from '@trustmonitor/cli-base/read-within';

/** Throws `not_found`, `input.too_large` or `input.malformed`. */
export async function readSourceFile(
  file: string,
  hint = 'check that it is the right file, or split it',
): Promise<SourceFile> {
  const bytes = await readWithin(file, INPUT_LIMITS['import-bytes'].value).catch(
    (cause: unknown) => {
      if ((cause as NodeJS.ErrnoException).code === 'ENOENT')
        throw new TrustMonitorError('not_found', `there is no file ${file}`, { where: file });
      throw new TrustMonitorError('input.malformed', `the file ${file} cannot be read`, {
        where: file,
        hint: 'check the path and who may read it',
        cause,
      });
    },
  );
  if (bytes === null) throw inputTooLarge('import-bytes', nameFile(file), hint);
  return { file, bytes };
}

export function readTexts<T>(
  files: readonly SourceText[],
  read: (files: readonly SourceText[]) => T,
): T {
  try {
    return read(files);
  } catch (error) {
    const isSyntax = isTrustMonitorError(error) && /is not (?:YAML|JSON)/.test(error.message);
    throw (isSyntax ? files.map((file) => slipIn(file, error)).find(Boolean) : null) ?? error;
  }
}

function slipIn({ file, text }: SourceText, error: TrustMonitorError): TrustMonitorError | null {
  if (!error.message.startsWith(file)) return null;
  const slip = firstSlipIn(text);
  if (slip === null) return null;
  return new TrustMonitorError('input.malformed', `${file} cannot be read: ${slip.what}`, {
    where: `${file}:${slip.line}`,
    cause: error,
  });
}
