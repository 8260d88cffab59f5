/** Loads monitors files from this machine. */
import {
  type Environment,
  readMonitorsFiles,
  type Loaded,
} from '@trustmonitor/import/monitors-file';
import { UNSET_SECRET } from '@trustmonitor/probes/validate';
import { CHECKS } from './checks.ts';
import { readNamedFile, readSources } from './read-sources.ts';

/**
 * Reads and validates a file or a folder. Throws only if there is nothing to read. With `allowUnset`,
 * secrets need no values: enough to validate the files, but not to apply them.
 */
export async function loadMonitors(
  path: string,
  env: Environment,
  { allowUnset = false, onlyMonitors = false } = {},
): Promise<Loaded> {
  const unsetSecret = allowUnset ? UNSET_SECRET : undefined;
  return readMonitorsFiles(await readSources(path), {
    env,
    unsetSecret,
    onlyMonitors,
    readFile: readNamedFile,
    checks: CHECKS,
  });
}
