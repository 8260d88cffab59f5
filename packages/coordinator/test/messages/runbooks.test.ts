/** Runbooks are served publicly, and no other files are. */
import { readFile } from 'node:fs/promises';
import { afterAll, describe, expect, test } from 'vitest';
import Fastify from 'fastify';
import { runbookRoutes } from '../../src/api/routes/alerts/runbooks.ts';
import { type Message, buildStories, buildStory } from '../../src/messages/story.ts';
import {
  RUNBOOK_BY_TYPE,
  RUNBOOK_NAMES,
  findRunbookFile,
  runbookUrl,
  withoutSubject,
} from '../../src/messages/runbooks.ts';
import { CONSOLE_PATHS } from '../../src/api/routes/console/routes.ts';
import { GROUP, PAYLOADS, incidentMessage } from '../support/messages.ts';

test('every message type declares its runbook', () => {
  // Does not compile where a type is left out.
  const all: Readonly<Record<Message['type'], string | null>> = RUNBOOK_BY_TYPE;
  const named = Object.values(all).filter((name) => name !== null);
  expect(RUNBOOK_NAMES).toEqual(expect.arrayContaining(named));
});

test('every message that has one links to it, in every readable format', () => {
  const types = new Set<Message['type']>(PAYLOADS.map(({ type }) => type));
  expect(Object.keys(RUNBOOK_BY_TYPE).filter((type) => !types.has(type as never))).toEqual([
    // It has the runbook of its topic, as `monitoring.failing` does.
    'monitoring.acknowledged',
    // These share the runbook of `slo.burning`.
    'slo.recovered',
    'slo.exhausted',
    // A runbook would reveal what kind of alert it is.
    'alert.withheld',
    // It is no problem.
    'shift.started',
  ]);
  for (const payload of PAYLOADS) {
    const links = buildStories(payload).map((story) => {
      return story.links.filter(({ label }) => label === 'Runbook').map(({ url }) => url);
    });
    const expected = RUNBOOK_BY_TYPE[payload.type];
    const all = payload.type === 'alerts.grouped' ? payload.alerts : [payload];
    expect(links.map(({ length }) => length)).toEqual(
      all.map(({ type }) => (type === 'channel.test' || type === 'incident.resolved' ? 0 : 1)),
    );
    if (expected?.startsWith('monitor.')) {
      expect(links.flat().map(withoutSubject)).toEqual([
        `https://tm.example/runbooks/${expected}.md`,
      ]);
    }
  }
  // A monitor's own runbook takes precedence, and may be plain text.
  const [anomaly] = PAYLOADS.filter(({ type }) => type === 'monitor.anomalous');
  const [flapping] = PAYLOADS.filter(({ type }) => type === 'monitor.flapping');
  for (const payload of [anomaly, flapping]) {
    const own = { ...payload, runbook: 'https://wiki.example/own' } as Message;
    expect(buildStory(own).links).toContainEqual({
      label: 'Runbook',
      url: 'https://wiki.example/own',
    });
    const words = buildStory({ ...payload, runbook: 'Ask Ada' } as Message);
    expect(words.facts).toContainEqual({ label: 'Runbook', value: 'Ask Ada' });
    expect(words.links.map(({ label }) => label)).toContain('Runbook');
  }
});

const FILES = [...new Set(RUNBOOK_NAMES.map(findRunbookFile))];

test('each file is served as it is written', async () => {
  const app = Fastify();
  runbookRoutes(app);
  for (const file of FILES) {
    const page = new URL(`../../../../docs/runbooks/${file}`, import.meta.url);
    const answer = await app.inject(`/runbooks/${file}`);
    expect([answer.statusCode, answer.body]).toEqual([200, await readFile(page, 'utf8')]);
    expect(answer.headers['content-type']).toBe('text/plain; charset=utf-8');
  }
  for (const path of [
    'nothing.md',
    '..%2Fapi.md',
    'incident.down',
    '%2e%2e%2f%2e%2e%2fpackage.json',
  ]) {
    expect((await app.inject(`/runbooks/${path}`)).statusCode).not.toBe(200);
  }
  await app.close();
});

test("an alert's address has the steps and its own section, and no other alert's", async () => {
  const app = Fastify();
  runbookRoutes(app);
  for (const name of RUNBOOK_NAMES) {
    const { body } = await app.inject(`/runbooks/${name}.md`);
    expect(body.match(/^##? (`.+`|.+)/gm)).toEqual([
      `# \`${name}\``,
      '## First steps',
      '## Cause and fix',
    ]);
  }
  const { body } = await app.inject('/runbooks/outbox.given_up.md');
  expect(body).toMatch(/channels test CHANNEL[^]*410 Gone[^]*### Texts and calls/);
  expect(body).not.toContain('### Retries');
  await app.close();
});

describe('a browser', () => {
  const app = Fastify();
  runbookRoutes(app);
  afterAll(() => app.close());
  const open = async (url: string) =>
    (await app.inject({ url: `/runbooks/${url}`, headers: { accept: 'text/html,*/*' } })).body;
  const buttonsIn = (page: string) =>
    [...page.matchAll(/class="button" href="\.\.(.*?)"/g)].map(([, path = '']) => path);

  test('gets a page that begins with its steps, and links only to what is served', async () => {
    const served = [...FILES, 'installations.md'];
    const isConsole = (path: string) =>
      CONSOLE_PATHS.some((one) => one === path.replace(/[?#].*/, '').replace(/(?<=.\/).+/, '*'));
    for (const name of RUNBOOK_NAMES) {
      const page = await open(`${name}.md?incident=1&monitor=shop`);
      expect(/<h2.*?>(.*?)</.exec(page)?.[1], name).toBe('First steps');
      expect(page, name).toMatch(/<\/ol>\n<p>See how to <a href="installations.md">/);
      expect(page.slice(page.indexOf('<body>')), name).not.toMatch(/`|##|\]\(/);
      const files = [...page.matchAll(/href="([^"]+\.md)/g)].map(([, file]) => file);
      expect(served, name).toEqual(expect.arrayContaining(files));
      for (const [, anchor] of page.matchAll(/href="#(.*?)"/g))
        expect(page, name).toContain(` id="${anchor}"`);
      expect(buttonsIn(page).filter((path) => !isConsole(path))).toEqual([]);
    }
  });

  test('gets commands for the monitor of the alert', async () => {
    const page = await open('incident.down.md?monitor=shop');
    expect(page).toContain('trustmonitor alerts ack shop ');
    expect(page).not.toContain('checkout');
  });

  test('gets buttons for the alert that linked to it, and for nothing that is no id', async () => {
    expect(buttonsIn(await open('incident.down.md?incident=01ab-2&monitor=shop'))).toEqual([
      '/incidents/01ab-2',
      '/check?monitor=shop',
      '/incidents/01ab-2#acknowledge',
    ]);
    const odd = await open('incident.down.md?incident=..%2Fsettings&monitor=a&monitor=b');
    expect(buttonsIn(odd)).toEqual(['/incidents', '/check', '/incidents']);
  });
});

test('alerts that share a built-in runbook link to it once', () => {
  const alerts = ['a', 'b'].map((id) => {
    const message = incidentMessage({ incident: id, runbook: null });
    const runbook = runbookUrl('https://tm.example', 'incident.down', { incident: id });
    return { ...message, links: { ...message.links, runbook } };
  });
  const { links, facts } = buildStory({ ...GROUP, alerts });
  expect([...links, ...facts].filter(({ label }) => label === 'Runbook')).toHaveLength(1);
});
