/** Rewrites `server.env`, so that it means after an upgrade what it meant before. The earlier release can still read it. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { TrustMonitorError } from '@trustmonitor/protocol';
import {
  parseEnvFile,
  withoutExport,
  withValues,
} from '@trustmonitor/cli-base/data-folder/env-file';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { readSettingsText, writeSettingsText } from './settings-file.ts';

type Environment = Readonly<Record<string, string | undefined>>;

interface Earlier {
  /** Releases up to 0.2.0 ignored proxies, and without systemd a shell ran the file. */
  readonly isBefore030: boolean;
  readonly hasSystemd: boolean;
  readonly environment: Environment;
}

/** Returns the names that it rewrote. Throws `config.invalid`, and changes nothing, for what only a shell can do. */
export async function upgradeSettings(places: Places, earlier: Earlier): Promise<string[]> {
  const { isBefore030, hasSystemd, environment } = earlier;
  const before = await readSettingsText(places);
  // Under systemd such lines never had an effect.
  let text = hasSystemd ? before : withoutExport(before);
  if (isBefore030 && !hasSystemd) {
    requireAssignments(text, places);
    text = withValues(text, await findShellValues(text, environment, places));
  }
  if (isBefore030) text = withoutProxy(text);
  if (text !== before) await writeSettingsText(places, text);
  const { values } = parseEnvFile(before);
  return [...parseEnvFile(text).values].flatMap(([name, value]) =>
    values.get(name) === value ? [] : name,
  );
}

const VARIABLE = String.raw`\$(?!\()`;
const WORD = String.raw`(?:'[^']*'|"(?:[^"\\$\x60]|\\[^]|${VARIABLE})*"|\\[^]|${VARIABLE}|[^\s'"\\$\x60;&|<>()])*`;
/** One assignment without a command in it, or nothing, and perhaps a comment. */
const PLAIN_LINE = new RegExp(
  String.raw`[ \t]*(?:[A-Za-z_]\w*=${WORD};?(?:[ \t]+(?:#.*)?)?|#.*)?(?:\n|$)`,
  'gy',
);

/** The output of a command may change, or be a secret that was kept out of the file. */
function requireAssignments(text: string, { settings }: Places): void {
  const plain = (text.match(PLAIN_LINE) ?? []).join('');
  if (plain === text) return;
  const line = plain.split('\n').length;
  throw new TrustMonitorError(
    'config.invalid',
    `not upgraded: line ${line} of ${settings} needs a shell, which no longer reads this file`,
    {
      where: `${settings}:${line}`,
      hint: "write it as NAME='value', without commands, and upgrade again. Nothing was changed",
    },
  );
}

/** The values that a shell reads differently: with `$NAME`, `~`, inner quotes or a comment. */
async function findShellValues(
  text: string,
  { PATH, HOME }: Environment,
  { settings }: Places,
): Promise<Record<string, string>> {
  const written = [...parseEnvFile(text).values];
  const printed = written.map(([name]) => `"$${name}"`).join(' ');
  const shell = promisify(execFile)('/bin/sh', [], { env: { PATH, HOME }, cwd: '/' });
  shell.child.stdin?.end(`${text}\n\nprintf '%s\\0' ${printed}\n`);
  const { stdout } = await shell.catch((cause: unknown) => {
    throw new TrustMonitorError('config.invalid', `not upgraded: a shell cannot read ${settings}`, {
      hint: `"sh ${settings}" names the line. Nothing was changed`,
      cause,
    });
  });
  const meant = stdout.split('\0');
  return Object.fromEntries(
    written.flatMap(([name, value], i) => (meant[i] === value ? [] : [[name, meant[i] ?? '']])),
  );
}

/** Alerts went straight to their receivers, which the proxy may be unable to reach. */
function withoutProxy(text: string): string {
  const { values } = parseEnvFile(text);
  if (![...values].some(([name, value]) => /^https?_proxy$/i.test(name) && value !== ''))
    return text;
  const name = values.has('no_proxy') ? 'no_proxy' : 'NO_PROXY';
  const direct = (values.get(name) ?? '').split(',').filter((one) => one !== '' && one !== '*');
  return withValues(text, { [name]: [...direct, '*'].join() });
}
