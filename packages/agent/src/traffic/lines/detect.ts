/** Detects the format line by line, since a log's format may change. */
import { commonReader } from './common.ts';
import { jsonReader, type JsonNames } from './json.ts';
import type { LineReader } from './request.ts';

export function lineReader(names: JsonNames = {}): LineReader {
  const readJson = jsonReader(names);
  const readCommon = commonReader(names.unit ?? null);
  return (line) => {
    if (line.startsWith('{')) return readJson(line);
    const request = readCommon(line);
    if (request !== null) return request;
    // Syslog adds a prefix to lines from HAProxy and others.
    const start = line.indexOf(': {');
    return start < 0 ? null : readJson(line.slice(start + 2));
  };
}
