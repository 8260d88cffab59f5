/** Loads monitors files from this machine. */
import {
  type Environment,
  readMonitorsFiles,
  type Loaded,
  type Select,
} from '@trustmonitor/import/monitors-file';
import { UNSET_SECRET } from '@trustmonitor/probes/validate';
import { CHECKS } from './checks.ts';
import { addEnvFiles } from './env-files.ts';
import { readNamedFile, readSources } from './read-sources.ts';

export interface LoadOptions {
  /** Secrets need no values: enough to validate or plan the files, but not to apply them. */
  readonly allowUnset?: boolean;
  readonly envFile?: readonly string[] | undefined;
  /** The files of `envFile` win over the environment. */
  readonly prefersEnvFile?: boolean;
  /** Loads only these monitors, and no other section. */
  readonly select?: Select;
}

/** Reads and validates files and folders as one. Throws only if something cannot be read. */
export async function loadMonitors(
  paths: string | readonly string[],
  env: Environment,
  { allowUnset = false, envFile = [], prefersEnvFile = false, select }: LoadOptions = {},
): Promise<Loaded> {
  return readMonitorsFiles(await readSources([paths].flat()), {
    env: await addEnvFiles(env, envFile, prefersEnvFile),
    unsetSecret: allowUnset ? UNSET_SECRET : undefined,
    select,
    readFile: readNamedFile,
    checks: CHECKS,
  });
}
