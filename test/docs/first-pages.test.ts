// @module-tag scenario
/** Follows the manual's first ten pages in order, on one server, with their own files and commands. */
import { readFileSync } from 'node:fs';
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { RoutingPreview } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { startReceiver } from '../../packages/coordinator/test/support/receiver.ts';
import { startSmtp } from '../../packages/coordinator/test/support/smtp.ts';
import { ApiClient } from '../support/api-client.ts';
import { isLongRun } from '../support/long-run.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startStack } from '../support/stack.ts';
import { startTarget } from '../support/target.ts';
import { filesIn, follow, pageOf, shell } from './tutorial.ts';

const readPage = (path: string): string =>
  readFileSync(resolve(import.meta.dirname, '../../docs', path), 'utf8');
const PAGES = [...readPage('README.md').matchAll(/^\d+\. \[.*?\]\((.*?)\)/gm)].map(
  ([, path]) => path!,
);

/** What this server cannot run. */
const LEFT_OUT = [
  // These need an installed server: test/systemd-install and the tests of `server` in packages/cli.
  /^trustmonitor (server (install|restart|restore)|upgrade|agents upgrade)\b/,
  // It reaches outside: test/hosted-probes.
  /^trustmonitor globalping/,
  // It waits for a person's approval: the tests of `login` in packages/cli.
  /^trustmonitor login /,
  // These only name a command.
  /^trustmonitor (up|apply)$/,
];
/** Their exit status tells of the monitors or of the machine. */
const MAY_FAIL = /^trustmonitor (doctor|status)$/;

const [shop, receiver, smtp] = [
  await startTarget('Pay now'),
  await startReceiver(),
  await startSmtp(),
];
const OWN_VALUES = {
  NTFY_URL: receiver.url,
  NTFY_TOPIC: 'topic',
  SLACK_URL: `${receiver.url}/slack`,
  SMTP_PASSWORD: smtp.channel.password ?? '',
  TM_RDAP_BOOTSTRAP_URL: 'off',
};
const stack = await startStack('first-pages', CLI, OWN_VALUES);
let restarted: TestProcess | undefined;
afterAll(async () => {
  await restarted?.end('SIGINT');
  await stack.end();
  await Promise.all([shop.close(), receiver.close(), smtp.close()]);
});
await mkdir(stack.at('bin'));
await symlink(CLI, stack.at('bin/trustmonitor'));
const env = {
  ...OWN_VALUES,
  PATH: `${stack.at('bin')}:${process.env['PATH']}`,
  TM_DATA_DIR: stack.at('stack'),
  TM_CACHE_DIR: resolve(import.meta.dirname, '../../.cache'),
  SHOP_URL: '',
};
const reader = { folder: stack.at(), env };
const api = new ApiClient(
  stack.url,
  (await readFile(stack.at('stack/admin.token'), 'utf8')).trim(),
);

/** Local servers stand for the reader's shop and mail server. */
function localise(text: string): string {
  const { host, port, ca, username } = smtp.channel;
  return text
    .replaceAll('https://shop.example/', shop.url)
    .replace(
      'host: smtp.example.com',
      `host: ${host}\n    port: ${port}\n    ca: ${JSON.stringify(ca)}`,
    )
    .replace('username: alerts', `username: ${username}`);
}

async function run(line: string): Promise<string> {
  const { ok, output } = await shell(line, reader);
  expect(ok || MAY_FAIL.test(line), `${line}\n${output}`).toBe(true);
  return output;
}

/** Saves the page's files and runs its commands, in blocks and in its text. Returns what they print. */
async function followPage(
  path: string,
  values: Readonly<Record<string, string>> = {},
): Promise<string> {
  expect(PAGES.shift()).toBe(path);
  const page = localise(readPage(path));
  const files = [...page.matchAll(/```yaml\n(.*?)```/gs)].map(([, text]) => text!);
  for (const text of files)
    await writeFile(stack.at(text.includes('apiVersion') ? 'monitors.yaml' : 'page.yaml'), text);
  // A page may say to put its file into the monitors file, without the command.
  const isImplied =
    files.some((text) => text.includes('apiVersion')) && !page.includes('apply monitors.yaml');
  const printed = isImplied ? [await run('trustmonitor apply monitors.yaml')] : [];
  for (const [, inBlock, inText] of page.matchAll(
    /^ *(?:sudo )?(trustmonitor .*)$|`(?:sudo )?(trustmonitor [^`]+)`/gm,
  )) {
    const line = (inBlock ?? inText)!.replaceAll(/\b[A-Z]{2,}\b/g, (name) => values[name] ?? name);
    if (!LEFT_OUT.some((pattern) => pattern.test(line))) printed.push(await run(line));
  }
  return printed.join('');
}

async function listRecipients(): Promise<string[]> {
  const { body } = await api.call<RoutingPreview>('POST', '/v1/routing/preview', {
    monitor: 'checkout',
  });
  return [...new Set(body.recipients.map(({ person, channel }) => person ?? channel))].toSorted();
}

async function invite(name: string): Promise<void> {
  const person = { email: `${name}@example.com`, name, roles: [{ role: 'responder' }] };
  expect((await api.call('POST', '/v1/users', person)).status).toBe(201);
}

test('1. the first monitor and alert, and the end of the demo', async () => {
  expect(PAGES).toHaveLength(10);
  expect(PAGES.shift()).toBe('tutorials/first-monitor.md');
  env.SHOP_URL = /http:\S+/.exec(await run('trustmonitor demo status'))![0];
  const started = until(
    'the start',
    () => stack.process.log.includes('is running.') && stack.process.log,
  );
  if (isLongRun) {
    await follow('first-monitor', {
      ...reader,
      instead: (line) => (line === 'trustmonitor up' ? started : undefined),
    });
  } else {
    // tutorials.test.ts runs this page's commands. The next pages need only its monitor and channel.
    await started;
    for (const [name, text] of filesIn(pageOf('first-monitor')))
      await writeFile(stack.at(name), text);
    await run('trustmonitor apply monitors.yaml');
  }
  expect(await run('trustmonitor demo end')).toContain('My shop is paused');
});

test('2. one machine', async () => {
  await invite('ada');
  expect(await followPage('tutorials/one-machine.md')).toContain(`${stack.url}/#`);
});

test('3. monitors', async () => {
  await followPage('monitors.md');
  expect(await api.monitor('checkout')).toMatchObject({
    group: 'Shop',
    intervalMs: 300_000,
    enabled: true,
  });
});

test('4. channels: every channel gets every outage', async () => {
  await followPage('channels.md');
  expect(await listRecipients()).toEqual(['mail', 'ops', 'phone']);
});

test('5. alerts: the route notifies two channels at once, and the third later', async () => {
  await followPage('alerts.md');
  shop.fail('all');
  await shell('trustmonitor monitors check Checkout', reader);
  const listNotified = () =>
    receiver.messages
      .filter((one) => JSON.stringify(one).includes('Checkout'))
      .map(({ path }) => path.endsWith('/slack'));
  await until('the alerts of the chat and the phone', () => new Set(listNotified()).size === 2);
  expect(smtp.mails.filter((mail) => JSON.stringify(mail).includes('Checkout is down'))).toEqual(
    [],
  );
});

test('6. responding: the escalation reaches the mailbox', async () => {
  await followPage('responding.md');
  await until('the mail', () =>
    smtp.mails.some((mail) => JSON.stringify(mail).includes('Checkout')),
  );
});

test('7. on call: the example keeps every channel', async () => {
  for (const name of ['ben', 'cy']) await invite(name);
  expect(await followPage('on-call.md')).not.toContain('no longer gets outages');
  expect(await listRecipients()).toEqual(['ada', 'ben', 'mail', 'ops', 'phone']);
});

test('8. status pages: the page shows the outage and its update', async () => {
  const [incident] = (await api.incidents('checkout')).data;
  await followPage('status-pages.md', { ID: incident!.id });
  const read = async () => (await fetch(`${stack.url}/status/shop/`)).text();
  await expect.poll(read).toContain('The database is full.');
  expect(await read()).toContain('Checkout');
});

test('9. backups', async () => {
  expect(await followPage('backups.md')).toContain('.tar.age');
});

test('10. upgrades: `up` starts again on the same data', async () => {
  await followPage('upgrades.md');
  await stack.process.end('SIGINT');
  const up = new TestProcess('up', CLI, env, ['up', '--http-addr', new URL(stack.url).host]);
  restarted = up;
  await until('the start', () => up.log.includes('is running.') || !up.isRunning);
  expect(await run('trustmonitor monitors')).toMatch(/checkout.*\n.*my-shop/s);
  expect(await listRecipients()).toEqual(['ada', 'ben', 'mail', 'ops', 'phone']);
});
