/** Reads the files of `--env-file`, which give values to the variables of monitors files. */
import type { Environment } from '@trustmonitor/import/monitors-file';
import { pickBy, TrustMonitorError } from '@trustmonitor/protocol';
import { parseEnv } from 'node:util';
import { readTextFile } from '../read-within.ts';
import { refuseUnreadable } from './read-sources.ts';

/** Ignoring one of these would send one environment's monitors to another's server. */
const CHOOSING_SERVER = ['TM_URL', 'TM_CONTEXT'];

/** Node takes the rest of such a value for a comment, and a shell and Docker do not. */
const CUT_VALUE = /^[ \t]*(?:export +)?(\w+)=(?:[^\s'"`#][^\s#]*)?#/m;

/** As in Node and Docker Compose, a later file wins over an earlier one, and the environment over both, unless `prefersFiles`. */
export async function addEnvFiles(
  env: Environment,
  paths: readonly string[],
  prefersFiles: boolean,
): Promise<Environment> {
  if (paths.length === 0) return env;
  const values: Record<string, string | undefined> = {};
  for (const path of paths) Object.assign(values, await readEnvFile(path, env));
  // `NAME` and `NAME_FILE` set the same variable.
  const variableOf = (name: string): string => name.replace(/_FILE$/, '');
  const preferred = new Set(prefersFiles ? Object.keys(values).map(variableOf) : []);
  const wins = (value: string | undefined, name: string): boolean =>
    value !== undefined && value !== '' && !preferred.has(variableOf(name));
  return { ...values, ...pickBy(env, wins) };
}

async function readEnvFile(path: string, env: Environment): Promise<Environment> {
  const text = await readTextFile(path, refuseUnreadable(path));
  const refuse = (what: string, hint: string) =>
    new TrustMonitorError('input.malformed', `${path}: ${what}`, { where: path, hint });
  const cut = CUT_VALUE.exec(text)?.[1];
  if (cut !== undefined)
    throw refuse(`the value of ${cut} has a #`, `put it in quotes, as in ${cut}='a#b'`);
  const values = parseEnv(text);
  const server = CHOOSING_SERVER.find((name) => name in values && values[name] !== env[name]);
  if (server === undefined) return values;
  throw refuse(
    `${server} has no effect here, because --env-file only fills in monitors files`,
    `set ${server} in the environment`,
  );
}
