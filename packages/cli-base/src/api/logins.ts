/** The servers that `trustmonitor login` has saved. Only their owner can read the file. */
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { parserOf, TrustMonitorError } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { readIfExists, writeAtomically } from '../data-folder/files.ts';
import type { Settings } from '../settings.ts';

const Login = Type.Object({ name: Type.String(), url: Type.String(), token: Type.String() });
export type Login = Static<typeof Login>;

/** The first is the current one. */
const parser = parserOf(Type.Object({ logins: Type.Array(Login) }), 'config.invalid');

type Place = Pick<Settings, 'loginsFile'>;

/** Throws `config.invalid`. */
export async function readLogins({ loginsFile }: Place): Promise<Login[]> {
  const text = await readIfExists(loginsFile);
  try {
    return text === null ? [] : parser.parseJson(text).logins;
  } catch (cause) {
    // The parser's message could quote a secret.
    throw new TrustMonitorError('config.invalid', `${loginsFile} is damaged`, {
      where: loginsFile,
      hint: 'delete it, and run `trustmonitor login URL` again',
      cause,
    });
  }
}

export async function writeLogins({ loginsFile }: Place, logins: readonly Login[]): Promise<void> {
  try {
    await mkdir(dirname(loginsFile), { recursive: true, mode: 0o700 });
    await writeAtomically(loginsFile, `${JSON.stringify({ logins }, null, 2)}\n`, 0o600);
  } catch (cause) {
    throw new TrustMonitorError('data.unwritable', `${loginsFile} cannot be written`, {
      where: loginsFile,
      hint: 'name a folder that you can write in XDG_CONFIG_HOME, or use TM_URL and TM_TOKEN',
      cause,
    });
  }
}

/** Without a name, the current one. Throws `config.invalid`. */
export function chooseLogin(logins: readonly Login[], name: string | undefined): Login {
  const login = logins.find((one) => name === undefined || one.name === name);
  if (login !== undefined) return login;
  const names = logins.map((one) => one.name).join(', ');
  throw new TrustMonitorError(
    'config.invalid',
    name === undefined ? 'you are not logged in' : `there is no context ${name}`,
    { hint: names === '' ? 'run `trustmonitor login URL`' : `choose one of ${names}` },
  );
}

/** Without a slash at its end, a query or credentials. */
export const normalizeUrl = ({ origin, pathname }: URL): string =>
  origin + pathname.replace(/\/+$/, '');
