/** Checks the manual steps that remain after `server install`. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { certificateFiles } from '../../server/certificate.ts';
import type { StackPaths } from '../../stack/paths.ts';
import { warn, type Finding } from './finding.ts';

export async function examineServer(paths: StackPaths): Promise<Finding[]> {
  const read = (file: string) => readFile(file, 'utf8').catch(() => null);
  const findings: Finding[] = [];
  const rootKey = await read(paths.rootKeyNoteFile);
  const found =
    rootKey === null ? undefined : [rootKey, paths.rootKeyFile].find((file) => existsSync(file));
  if (found !== undefined) {
    const advice = 'copy it to two places that are not servers, then delete it here';
    findings.push(warn('root key', `${found} is still on this machine`, advice));
  }
  const failure = await read(certificateFiles(paths.root).acmeFailure);
  if (failure !== null) {
    const advice = 'point the name at this machine and open port 80; the server retries every hour';
    findings.push(warn('ACME', failure, advice));
  }
  return findings;
}
