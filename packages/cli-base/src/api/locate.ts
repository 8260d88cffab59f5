/** Finds the API and its token in the flags, the environment, the local stack's files or the saved logins. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { outbound } from '@trustmonitor/outbound';
import { normalizeUrl, readLogins } from './logins.ts';
import { readTextFile } from '../read-within.ts';
import type { Settings } from '../settings.ts';
import { pathsOf, type StackPaths } from '../data-folder/paths.ts';
import { isStackStarting } from '../data-folder/starting.ts';
import { readStackFile, type StackDescription } from '../data-folder/stack-file.ts';

/** Each flag overrides its environment variable. */
export interface ApiOptions {
  readonly url?: string | undefined;
  readonly tokenFile?: string | undefined;
  readonly data?: string | undefined;
  /** That of the login which `--context` names. */
  readonly savedToken?: string | undefined;
  /** Called before each request that can change something. */
  readonly onWrite?: ((url: URL) => void) | undefined;
}

export interface ApiLocation extends Pick<ApiOptions, 'onWrite'> {
  readonly url: URL;
  /** Null if none is needed, as for health checks. */
  readonly token: string | null;
  /** For links, where `url` works only on this machine. */
  readonly publicUrl?: string | undefined;
}

/** The data folder given by `--data` or the settings. */
export function localPaths({ data }: ApiOptions, settings: Settings): StackPaths {
  return pathsOf(data ?? settings.dataDirectory);
}

/**
 * Sends the local admin token to the local stack only. Throws `stack.not_running`, `config.invalid`
 * or `auth.missing`.
 */
export async function locateApi(options: ApiOptions, settings: Settings): Promise<ApiLocation> {
  const paths = localPaths(options, settings);
  const given = options.url ?? settings.apiUrl;
  const stack = await readStackFile(paths);
  if (given === null && stack === null) throw await explainMissingStack(paths, settings);
  const url = parseUrl(given ?? (stack === null ? '' : await answeringUrl(stack)));
  const isLocal = stack !== null && isOneOf(stack, url);
  const token = await findToken(options, settings, url, isLocal ? paths.adminTokenFile : null);
  const { onWrite } = options;
  return { url, token, onWrite, ...(given === null && { publicUrl: stack?.publicUrl }) };
}

async function explainMissingStack(
  paths: StackPaths,
  settings: Settings,
): Promise<TrustMonitorError> {
  const where = paths.stackFile;
  if (await isStackStarting(paths, settings)) {
    return new TrustMonitorError('stack.not_running', `the stack in ${paths.root} is not ready`, {
      where,
      hint: 'it is starting, stopping or being restored; `trustmonitor console` waits for a start',
    });
  }
  const advice = settings.isInContainer
    ? 'run this in the server’s container with `docker exec`'
    : 'start one with `trustmonitor up`, name its folder with --data';
  return new TrustMonitorError('stack.not_running', `no stack runs in ${paths.root}`, {
    where,
    hint: `${advice}, or name a server with \`trustmonitor login URL\` or --url`,
  });
}

function isOneOf({ coordinators }: StackDescription, { origin }: URL): boolean {
  return coordinators.some(({ url }) => new URL(url).origin === origin);
}

/** For routes without a token. Null if no URL is given and no local stack is running. */
export async function locatePublicApi(
  options: ApiOptions,
  settings: Settings,
): Promise<ApiLocation | null> {
  const given = options.url ?? settings.apiUrl;
  const stack = await readStackFile(localPaths(options, settings));
  const text = given ?? (stack === null ? null : await answeringUrl(stack));
  return text === null ? null : { url: parseUrl(text), token: null };
}

/** A saved token goes only to the server that it was saved for. */
async function findToken(
  options: ApiOptions,
  settings: Settings,
  url: URL,
  localFile: string | null,
): Promise<string> {
  if (options.tokenFile !== undefined) return readToken(options.tokenFile);
  if (options.savedToken !== undefined) return options.savedToken;
  if (settings.apiToken !== null) return settings.apiToken;
  const file = settings.tokenFile ?? localFile;
  if (file !== null) return readToken(file);
  const login = (await readLogins(settings)).find((one) => one.url === normalizeUrl(url));
  if (login !== undefined) return login.token;
  throw new TrustMonitorError('auth.missing', 'this API needs a token, and none was given', {
    hint: `run \`trustmonitor login ${normalizeUrl(url)}\`, name a file that holds one with --token-file, or set TM_TOKEN`,
  });
}

/** Throws `auth.missing`. */
export async function readToken(file: string): Promise<string> {
  const text = await readTextFile(file, (cause: unknown) => {
    throw new TrustMonitorError('auth.missing', `the token file ${file} cannot be read`, {
      where: file,
      hint: 'check the path and who may read it; the local stack writes one when it starts',
      cause,
    });
  });
  const token = text.trim();
  if (/^[\x21-\x7E]+$/.test(token)) return token;
  throw new TrustMonitorError('auth.missing', `${file} does not hold a token`, { where: file });
}

/** Throws `config.invalid`. */
export function parseUrl(text: string, where = '--url (TM_URL)'): URL {
  if (URL.canParse(text) && /^https?:/i.test(text)) return new URL(text);
  throw new TrustMonitorError('config.invalid', `"${text}" is not an http or https URL`, {
    where,
    hint: 'write it in full, such as http://127.0.0.1:7070',
  });
}

const RESPONSE_TIMEOUT_MS = 2_000;

/** The first live coordinator, or else the first one, so that its error is reported. */
async function answeringUrl({ apiUrl, coordinators }: StackDescription): Promise<string> {
  if (coordinators.length < 2) return apiUrl;
  for (const { url } of coordinators) if (await isAlive(url)) return url;
  return apiUrl;
}

async function isAlive(url: string): Promise<boolean> {
  try {
    const signal = AbortSignal.timeout(RESPONSE_TIMEOUT_MS);
    const response = await outbound.request(new URL('/healthz', url), { signal });
    response.discard();
    return response.status === 200;
  } catch {
    return false;
  }
}
