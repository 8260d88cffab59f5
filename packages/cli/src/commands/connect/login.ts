/** `trustmonitor login` */
import { spawn } from 'node:child_process';
import { hash, randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { route } from '@trustmonitor/client';
import {
  isTrustMonitorError,
  LOGIN_PREFIX,
  LoginResource,
  MINUTE_MS,
  SessionResource,
  showLoginCode,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { Command, InvalidArgumentError } from 'commander';
import { ApiClient } from '@trustmonitor/cli-base/api/client';
import { parseUrl } from '@trustmonitor/cli-base/api/locate';
import {
  chooseLogin,
  normalizeUrl,
  readLogins,
  writeLogins,
  type Login,
} from '@trustmonitor/cli-base/api/logins';
import type { Context } from '@trustmonitor/cli-base/context';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { askOrRead } from '../../platform/input/secrets.ts';
import { endSession, mentionPrecedence } from './saved.ts';

const POLL_MS = 2_000;
const WAIT_MINUTES = 10;
const OPENERS: Partial<Record<NodeJS.Platform, string>> = { darwin: 'open', win32: 'explorer' };

interface Options {
  readonly name?: string;
  readonly withToken?: boolean;
}

const HELP = `
Examples:
  trustmonitor login https://monitor.example.com
  trustmonitor login https://staging.example.com --name staging --with-token < token.txt
`;

export function command(context: Context): Command {
  return new Command('login')
    .argument('[url]', 'address of the server (default: the saved one)')
    .option('--name <name>', 'its name for --context (default: its host)', parseName)
    .option('--with-token', 'read an API token from standard input, instead of using the browser')
    .addHelpText('after', HELP)
    .action((url: string | undefined, options: Options) => logIn(url, options, context));
}

function parseName(text: string): string {
  if (/^\w[\w.:-]{0,99}$/.test(text)) return text;
  throw new InvalidArgumentError('It must be up to 100 letters, digits and . _ : -, such as prod.');
}

async function logIn(given: string | undefined, options: Options, context: Context): Promise<void> {
  const { settings, terminal } = context;
  const known = await readLogins(settings);
  const text = given ?? chooseLogin(known, options.name).url;
  const url = normalizeUrl(
    parseUrl(text.includes('://') ? text : `https://${text}`, 'the address'),
  );
  const name = options.name ?? known.find((one) => one.url === url)?.name ?? nameAfter(url);
  const token = options.withToken === true ? await readToken() : await askInBrowser(url, context);
  const session = await new ApiClient({ url: new URL(url), token }).get(
    '/v1/session',
    SessionResource,
  );
  // Read again, because another login may have been saved during the wait.
  const all = await readLogins(settings);
  const replaced: Login | undefined = all.find((one) => one.name === name);
  await writeLogins(settings, [{ name, url, token }, ...all.filter((one) => one !== replaced)]);
  if (replaced !== undefined) await endSession(replaced).catch(() => undefined);
  terminal.say(`Logged in to ${url} as ${printable(session.name)}. The context is ${name}.`);
  mentionPrecedence(name, context);
}

const nameAfter = (url: string): string => url.replace(/^.*?\/\//, '').replaceAll(/[^\w.:-]/g, '-');

async function readToken(): Promise<string> {
  const token = (await askOrRead('API token: ')).trim();
  if (/^[\x21-\x7E]+$/.test(token)) return token;
  throw new TrustMonitorError('auth.missing', 'standard input does not hold a token', {
    hint: 'send one, as in `trustmonitor login URL --with-token < token.txt`',
  });
}

/** Returns the secret of a session, once a person has approved it in the console. */
async function askInBrowser(url: string, { terminal }: Context): Promise<string> {
  const secret = LOGIN_PREFIX + randomBytes(32).toString('base64url');
  const digest = hash('sha256', secret);
  const api = new ApiClient({ url: new URL(url), token: null });
  const isApproved = async (): Promise<boolean> =>
    (await api.get(route('/v1/session/logins/{hash}', { hash: digest }), LoginResource)).isApproved;
  await isApproved().catch(explainOtherServer);
  const link = `${url}/login/${digest}`;
  terminal.say(`Open this link, and approve the code ${showLoginCode(digest)}:\n\n  ${link}\n`);
  if (terminal.stdoutIsTerminal) openBrowser(link);
  const untilMs = performance.now() + WAIT_MINUTES * MINUTE_MS;
  while (performance.now() < untilMs) {
    await sleep(POLL_MS);
    // The server may restart meanwhile.
    if (await isApproved().catch(() => false)) return secret;
  }
  throw new TrustMonitorError('auth.missing', `nobody approved it within ${WAIT_MINUTES} minutes`, {
    hint: 'run the command again for a new link',
  });
}

function explainOtherServer(cause: unknown): never {
  const codes = ['not_found', 'input.malformed', 'message.malformed'] as const;
  if (!codes.some((code) => isTrustMonitorError(cause, code))) throw cause;
  throw new TrustMonitorError('not_found', 'this address offers no sign-in through the browser', {
    hint: 'give the address of the console’s first page; for a server before 0.12.0, add --with-token',
    cause,
  });
}

/** Over SSH there is no browser, and the person opens the link elsewhere. */
function openBrowser(link: string): void {
  spawn(OPENERS[process.platform] ?? 'xdg-open', [link], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref();
}
