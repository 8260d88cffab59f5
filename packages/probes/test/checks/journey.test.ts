/** `journey` against a test shop, compared with `curl` and its cookie jar. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { isCutShort } from '@trustmonitor/evidence';
import type { ResultV2, StepInput } from '@trustmonitor/protocol';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Attempt } from '../../src/index.ts';
import { attemptsAt, checkOf, probeAt, using, wordFor } from '../support/probing.ts';

const run = promisify(execFile);
const PASSWORD = 'pass"wörd & more';
/** Realistically long, so that reports truncate it. */
const TOKEN = `eyJhbGciOiJIUzI1NiJ9.${'dG9rZW4'.repeat(120)}`;
const SESSION = 'c2Vzc2lvbi1vZi1hLXZpc2l0b3I';

interface Seen {
  readonly line: string;
  readonly body: string;
  readonly cookie: string | undefined;
  readonly authorization: string | undefined;
  readonly type: string | undefined;
}

type Answer = (request: Seen, response: ServerResponse) => void;

/** Signs in, takes an order, shows it and cancels it; `answers` replaces some of that. */
async function shop(answers: Readonly<Record<string, Answer>> = {}) {
  const seen: Seen[] = [];
  const usual: Readonly<Record<string, Answer>> = {
    'POST /login': (_request, response) => {
      response.setHeader('set-cookie', `session=${SESSION}; Path=/; HttpOnly`);
      response.end(JSON.stringify({ access_token: TOKEN, user: { id: 7 } }));
    },
    'POST /orders': (_request, response) => {
      response.writeHead(201, { location: '/orders/1042' }).end();
    },
    'GET /orders/1042': (_request, response) => void response.end('{"id":1042,"items":2}'),
    'DELETE /orders/1042': (_request, response) => void response.writeHead(204).end(),
  };
  const target = await using(
    startHttpTarget((request, response) => {
      void take(request).then((one) => {
        seen.push(one);
        const answer = answers[one.line] ?? usual[one.line];
        if (answer === undefined) response.writeHead(404).end();
        else answer(one, response);
      });
    }),
  );
  return { seen, url: `${target.url}/`, lines: () => seen.map(({ line }) => line) };
}

async function take(request: IncomingMessage): Promise<Seen> {
  let body = '';
  for await (const chunk of request as AsyncIterable<Buffer>) body += chunk.toString('utf8');
  const { cookie, authorization, 'content-type': type } = request.headers;
  return { line: `${request.method} ${request.url}`, body, cookie, authorization, type };
}

const headers = { authorization: 'Bearer ${token}' };

const stepsAt = (url: string): StepInput[] => [
  {
    name: 'sign in',
    request: { url: `${url}login`, json: { user: 'eve', password: { secret: PASSWORD } } },
    save: { token: 'json($.access_token)', user: 'json($.user.id)' },
  },
  {
    name: 'order',
    request: { url: `${url}orders`, headers, json: { for: '${user}', note: 'of ${user}' } },
    save: { id: 'header(location) matches "/orders/([0-9]+)"', path: 'header(location)' },
  },
  {
    name: 'look',
    request: { url: `${url}\${path}`, headers },
    assertions: ['json($.id) == 1042', 'json($.items) == 2'],
  },
  {
    name: 'cancel',
    always: true,
    request: { method: 'DELETE', url: `${url}orders/\${id}`, headers },
  },
];

const journey = (steps: StepInput[], more: object = {}) =>
  ({ type: 'journey', steps, ...more }) as const;

const outcomes = (attempt: Attempt) =>
  attempt.steps?.map(({ name, outcome, status }) => `${name}: ${outcome} ${status}`);

describe('journey', () => {
  it(
    'makes the same requests as curl with a cookie jar, and reports each step',
    { tags: 'scenario' },
    async () => {
      const { url, seen } = await shop();
      const attempt = await probeAt(journey(stepsAt(url)));
      expect(attempt.failure).toBeNull();
      expect(outcomes(attempt)).toEqual([
        'sign in: up 200',
        'order: up 201',
        'look: up 200',
        'cancel: up 204',
      ]);
      const { phases, steps = [] } = attempt;
      const deciding = steps.slice(0, 3).map((step) => step.phases.processingUs ?? 0);
      expect(phases.processingUs).toBe(deciding.reduce((sum, us) => sum + us));

      const ours = seen.splice(0);
      const folder = await mkdtemp(join(tmpdir(), 'tm-journey-'));
      onTestFinished(() => rm(folder, { recursive: true }));
      const jar = ['--cookie', join(folder, 'jar'), '--cookie-jar', join(folder, 'jar')];
      const curl = (...args: string[]) => run('curl', ['--disable', '-s', ...jar, ...args]);
      const json = ['-H', 'content-type: application/json', '--data-raw'];
      const bearer = ['-H', `authorization: Bearer ${TOKEN}`];
      await curl(`${url}login`, ...json, JSON.stringify({ user: 'eve', password: PASSWORD }));
      await curl(`${url}orders`, ...bearer, ...json, '{"for":7,"note":"of 7"}');
      await curl(`${url}orders/1042`, ...bearer);
      await curl('-X', 'DELETE', `${url}orders/1042`, ...bearer);
      expect(ours).toEqual(seen);
      expect(ours[2]?.cookie).toBe(`session=${SESSION}`);
    },
  );

  it.each<[string, Readonly<Record<string, Answer>>, string, string[]]>([
    [
      'stops at the failing step, names it, and still cleans up',
      { 'GET /orders/1042': (_request, response) => void response.end('{"id":1042,"items":0}') },
      'look: expected json($.items) == 2, but $.items was 0',
      ['sign in: up 200', 'order: up 201', 'look: down 200', 'cancel: up 204'],
    ],
    [
      'skips cleanup if nothing was created',
      { 'POST /orders': (_request, response) => void response.writeHead(500).end() },
      'order: expected status < 400, but the status was 500',
      ['sign in: up 200', 'order: down 500'],
    ],
    [
      'names a missing value',
      { 'POST /login': (_request, response) => void response.end('{}') },
      'sign in: expected json($.access_token) != null, but $.access_token was missing',
      ['sign in: down 200'],
    ],
    [
      'stays up if cleanup fails',
      { 'DELETE /orders/1042': (_request, response) => void response.writeHead(500).end() },
      '',
      ['sign in: up 200', 'order: up 201', 'look: up 200', 'cancel: abstain 500'],
    ],
  ])('%s', async (_name, answers, detail, expected) => {
    const { url } = await shop(answers);
    const attempt = await probeAt(journey(stepsAt(url)));
    expect(attempt.failure?.detail ?? '').toBe(detail);
    expect(attempt.outcome).toBe(detail === '' ? 'up' : 'down');
    expect(outcomes(attempt)).toEqual(expected);
    const cleaning = attempt.warnings.filter(({ code }) => code === 'step_failed');
    expect(cleaning).toHaveLength(expected.at(-1)?.includes('abstain') === true ? 1 : 0);
  });

  it('reports no secret, saved value or cookie, however a server echoes them', async () => {
    const echo: Answer = ({ body, cookie, authorization }, response) => {
      const text = `${body} ${cookie} ${authorization} ${encodeURIComponent(PASSWORD)}`;
      response.setHeader('x-echo', encodeURIComponent(`${authorization} ${cookie}`));
      response.setHeader('set-cookie', `session=${SESSION}`);
      response.end(JSON.stringify({ access_token: TOKEN, user: { id: 7 }, text }));
    };
    const redirect: Answer = (_request, response) =>
      void response.writeHead(302, { location: `/${TOKEN}/${SESSION}` }).end();
    const assertions = ['json($.access_token) == "x"', 'body == "x"', 'header(x-echo) == "x"'];
    const { url } = await shop({
      'POST /login': echo,
      'POST /orders': echo,
      'GET /orders': redirect,
      [`GET /${TOKEN}/${SESSION}`]: echo,
    });
    const [signIn] = stepsAt(url) as [StepInput];
    const again: StepInput = {
      name: 'echo',
      request: { method: 'POST', url: `${url}orders`, headers, body: '${token}' },
      assertions,
    };
    const led = { ...again, request: { url: `${url}orders`, headers } };
    const evidence = { captureBody: 'excerpt' } as const;
    for (const steps of [[{ ...signIn, assertions }], [signIn, again], [signIn, led]]) {
      const attempt = await probeAt(journey(steps, { evidence }));
      expect(wordFor(attempt)).toBe('assertion_failed');
      expect(attempt.response?.failedAssertions.length).toBeGreaterThanOrEqual(3);
      const text = JSON.stringify(attempt);
      expect(text).toContain('[secret]');
      for (const secret of [TOKEN.slice(0, 30), SESSION, 'pass', encodeURIComponent(PASSWORD)]) {
        expect(text.replaceAll('password', '')).not.toContain(secret);
      }
    }
  });

  it('reports clues from the failed step, without saved values', async () => {
    const broken: Answer = (_request, response) =>
      void response.writeHead(503).end(JSON.stringify({ db: 'timeout', error: `for ${TOKEN}` }));
    const { url } = await shop({ 'GET /orders/1042': broken });
    const { clues } = await probeAt(journey(stepsAt(url)), { investigate: true });
    expect(clues?.map(({ detail }) => detail)).toEqual([
      'the response says db: timeout; error: for [secret]',
    ]);
  });

  it('enforces step timeouts and the overall budget, and reserves time for cleanup', async () => {
    const slow: Answer = (_request, response) =>
      void setTimeout(() => response.end('{"id":1042,"items":2}'), 1_200);
    const { url, lines } = await shop({ 'GET /orders/1042': () => undefined, 'GET /slow': slow });
    const [signIn, order, look, cancel] = stepsAt(url) as [
      StepInput,
      StepInput,
      StepInput,
      StepInput,
    ];
    const hanging = [signIn, order, { ...look, timeout: '300ms' }, cancel];
    const wait: StepInput = { name: 'wait', request: { url: `${url}slow` } };
    const long = [signIn, wait, { ...wait, name: 'wait more' }, { ...wait, name: 'wait on' }];
    for (const [steps, detail] of [
      [hanging, /^look: the answer was not complete at the deadline$/],
      [long, /^wait \w+: .*the steps before it used \d+ of 3000 ms$/],
    ] as const) {
      const input = journey([...steps], { timeout: '3s' });
      const attempt = await probeAt(input);
      expect(attempt.failure).toMatchObject({
        class: 'read_timeout',
        detail: expect.stringMatching(detail) as string,
      });
      const result = { v: 2, ...attempt } as unknown as ResultV2;
      const { check } = checkOf(input);
      expect(isCutShort(result, check)).toBe(false);
      const early = { ...attempt.phases, totalUs: 50_000 };
      const claimed = attempt.steps?.map((step) => ({ ...step, phases: early }));
      expect(isCutShort({ ...result, phases: early, steps: claimed ?? [] }, check)).toBe(true);
    }
    expect(lines()).toContain('DELETE /orders/1042');
  });

  it('does not let a response redirect a secret or inject a header', async () => {
    const { url: elsewhere, seen } = await shop();
    const led: Answer = (_request, response) =>
      void response.end(JSON.stringify({ next: `${elsewhere}orders`, bad: 'a\r\nx-evil: 1' }));
    const { url } = await shop({ 'POST /login': led });
    const start: StepInput = {
      name: 'start',
      request: { method: 'POST', url: `${url}login` },
      save: { next: 'json($.next)', bad: 'json($.bad)' },
    };
    const secret: StepInput = {
      name: 'next',
      request: { url: '${next}', headers: { 'x-key': { secret: PASSWORD } } },
    };
    const injected: StepInput = { name: 'next', request: { url, headers: { 'x-id': '${bad}' } } };
    expect(wordFor(await probeAt(journey([start, secret])))).toBe('blocked_target');
    expect(wordFor(await probeAt(journey([start, injected])))).toBe('internal_error');
    expect(seen).toEqual([]);
    const open = { ...secret, request: { method: 'POST', url: '${next}' } } as StepInput;
    expect(wordFor(await probeAt(journey([start, open])))).toBe('up');
  });

  it('is retried as a whole, with new cookies, if its requests are idempotent', async () => {
    let tries = 0;
    const once: Answer = (_request, response) => {
      tries += 1;
      if (tries === 1) response.destroy();
      else response.end('{"id":1042,"items":2}');
    };
    const { url, seen } = await shop({ 'GET /orders/1042': once });
    const steps = stepsAt(url).map((step) => ({
      ...step,
      request: { ...step.request, idempotent: true },
    }));
    const attempts = await attemptsAt(journey(steps, { retries: 1 }));
    expect(attempts.map(wordFor)).toEqual(['read_reset', 'up']);
    expect(seen.filter(({ line }) => line === 'POST /login').map(({ cookie }) => cookie)).toEqual([
      undefined,
      undefined,
    ]);
  });
});
