/** Detects the format line by line, since a log's format may change. */
import { commonReader } from './common.ts';
import { jsonReader } from './json.ts';
import type { FieldNames, LineReader, LoggedRequest } from './request.ts';

/** Syslog adds a prefix to lines from HAProxy and others. No client can write the bare quote. */
const JSON_START = /^(?:[^"]*?: )?(?=\{\s*")/;

export function lineReader(names: FieldNames = {}): LineReader {
  const readJson = jsonReader(names);
  const readCommon = commonReader(names);
  const read = (line: string): LoggedRequest | null => {
    const request = line.startsWith('{"') ? null : readCommon(line);
    if (request !== null) return request;
    const prefix = JSON_START.exec(line)?.[0];
    return prefix === undefined ? null : readJson(line.slice(prefix.length));
  };
  return Object.assign(read, readCommon);
}
