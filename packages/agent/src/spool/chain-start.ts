/** Where the chain of batches begins for an ephemeral agent, whose vote key other machines have used before. */
import { join } from 'node:path';
import { JoinedResource, parserOf } from '@trustmonitor/protocol';
import { parseDataFile, writeDataFile } from '../data-directory.ts';
import type { ChainHead } from './file.ts';

const parser = parserOf(JoinedResource.properties.lastBatch, 'config.invalid');
const fileIn = (dataDirectory: string): string => join(dataDirectory, 'keys', 'last-batch.json');

export const writeChainStart = (dataDirectory: string, head: ChainHead | null): Promise<void> =>
  writeDataFile(fileIn(dataDirectory), head && JSON.stringify(head));

/** Null if the key was new. Throws `config.invalid`. */
export function readChainStart(dataDirectory: string): Promise<ChainHead | null> {
  const file = fileIn(dataDirectory);
  return parseDataFile(file, (text) => parser.parseJson(text, file), {
    code: 'config.invalid',
    message: `${file} is damaged`,
    hint: 'Empty the data folder, and join again.',
  });
}
