/** `auth.oauth2`, against an identity provider that follows RFC 6749. */
import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { closedPort, makeCertificate, startHttpTarget } from '@trustmonitor/testkit/targets';
import { expect, it } from 'vitest';
import { createGuard } from '../../src/index.ts';
import {
  attemptsAt,
  checkOf,
  type Monitored,
  probeAt,
  using,
  wordFor,
} from '../support/probing.ts';

const SECRET = 'p+ss: wörd%';

interface Behaviour {
  readonly takes?: 'basic' | 'body';
  readonly expiresIn?: number | string;
  readonly afterMs?: number;
}

async function startApi({ takes = 'basic', expiresIn = 3_600, afterMs = 0 }: Behaviour = {}) {
  const clientId = `shop:${randomUUID()}`;
  const valid = new Set<string>();
  const forms: Record<string, string>[] = [];
  async function issue(request: IncomingMessage, response: ServerResponse) {
    const form = Object.fromEntries(new URLSearchParams(await text(request)));
    forms.push(form);
    const header = Buffer.from(request.headers.authorization?.slice(6) ?? '', 'base64');
    const [id, secret] =
      takes === 'body'
        ? [form['client_id'], form['client_secret']]
        : String(header)
            .split(':')
            .map((one) => new URLSearchParams(`a=${one}`).get('a'));
    await sleep(afterMs);
    const refuse = (status: number, error: string) =>
      response.writeHead(status).end(JSON.stringify({ error, error_description: secret }));
    if (id !== clientId || secret !== SECRET) return refuse(401, 'invalid_client');
    if (form['scope'] === 'admin') return refuse(400, 'invalid_scope');
    const token = randomUUID();
    valid.add(token);
    return response.end(JSON.stringify({ access_token: token, expires_in: expiresIn }));
  }
  const provider = await using(startHttpTarget((...args) => void issue(...args)));
  const api = await using(
    startHttpTarget(({ headers: { authorization = '' } }, response) => {
      const isValid = valid.has(authorization.slice('Bearer '.length));
      response.writeHead(isValid ? 200 : 401).end(JSON.stringify({ authorization }));
    }),
  );
  const auth = (more: object = {}) => ({
    oauth2: { tokenUrl: `${provider.url}/token`, clientId, clientSecret: SECRET, ...more },
  });
  const monitor = (more: object = {}): Monitored => ({ url: api.url, http: { auth: auth(more) } });
  return { provider, api, valid, forms, auth, monitor };
}

it('fetches one token for many checks and steps, and only new agents are asked', async () => {
  const { monitor, auth, api, forms } = await startApi();
  const more = { scopes: ['a:read', 'b'], parameters: { audience: 'https://api.example/' } };
  const request = { url: api.url, auth: auth(more) };
  const journey: Monitored = { type: 'journey', steps: [{ name: 'Read', request }] };
  for (const one of [monitor(more), monitor(more), journey]) {
    expect((await probeAt(one)).failure).toBeNull();
    expect(JSON.stringify(checkOf(one).check)).not.toContain(SECRET);
  }
  expect(forms).toEqual([
    { grant_type: 'client_credentials', scope: 'a:read b', audience: 'https://api.example/' },
  ]);
});

it('gives the kept token to no monitor with another secret', async () => {
  const { monitor } = await startApi();
  expect(wordFor(await probeAt(monitor()))).toBe('up');
  const { failure } = await probeAt(monitor({ clientSecret: 'guessed' }));
  expect(failure?.class).toBe('oauth_refused');
  expect(failure?.detail).toMatch(/^the identity provider .* HTTP 401 \(invalid_client\)$/);
});

it('renews a token that expires, in the style that worked', async () => {
  const { monitor, forms, valid } = await startApi({ takes: 'body', expiresIn: '0.001' });
  expect(wordFor(await probeAt(monitor()))).toBe('up');
  expect(wordFor(await probeAt(monitor()))).toBe('up');
  expect(forms.map((form) => 'client_secret' in form)).toEqual([false, true, true]);
  expect(valid.size).toBe(2);
});

it('replaces a revoked token within the check, and is down if the new one fails too', async () => {
  const { monitor, valid, forms, api } = await startApi();
  await probeAt(monitor());
  valid.clear();
  const assertions = ['json($.authorization) matches "^Bearer"'];
  expect((await probeAt({ ...monitor(), assertions })).response?.status).toBe(200);
  api.handler = (_request, response) => response.writeHead(401).end();
  expect(wordFor(await probeAt(monitor()))).toBe('client_error');
  expect(forms).toHaveLength(3);
});

it('replaces a token that is refused with 403, unless the monitor expects that status', async () => {
  const { monitor, valid, forms, api } = await startApi();
  api.handler = ({ headers: { authorization = '' } }, response) =>
    response.writeHead(valid.has(authorization.slice('Bearer '.length)) ? 200 : 403).end();
  await probeAt(monitor());
  valid.clear();
  expect(wordFor(await probeAt({ ...monitor(), assertions: ['status == 403'] }))).toBe('up');
  expect(forms).toHaveLength(1);
  expect(wordFor(await probeAt(monitor()))).toBe('up');
  expect(forms).toHaveLength(2);
});

it('does not order twice if only the page after the order is refused', async () => {
  const { monitor, auth, forms, api } = await startApi();
  await probeAt(monitor());
  let orders = 0;
  api.handler = ({ method }, response) => {
    if (method === 'POST') orders += 1;
    return response.writeHead(method === 'POST' ? 303 : 403, { location: '/receipt' }).end();
  };
  const attempt = await probeAt({ url: api.url, http: { method: 'POST', auth: auth() } });
  expect([attempt.response?.status, orders]).toEqual([403, 1]);
  await probeAt(monitor());
  expect(forms).toHaveLength(2);
});

it('stays up on its token while the provider is down', async () => {
  const { monitor, provider } = await startApi();
  await probeAt(monitor());
  provider.handler = (_request, response) => response.writeHead(503).end();
  expect(wordFor(await probeAt(monitor()))).toBe('up');
});

it.each([
  [503, '', 'oauth_unavailable', 'down', 'HTTP 503'],
  [302, '', 'oauth_unavailable', 'down', 'HTTP 302'],
  [200, '<html>', 'oauth_unavailable', 'down', 'HTTP 200 without an access_token'],
  [200, '{"access_token":"a\\r\\nb: c"}', 'oauth_unavailable', 'down', 'without an access_token'],
  [200, '{"error":"bad_client"}', 'oauth_refused', 'down', 'HTTP 200 (bad_client)'],
  [429, '', 'rate_limited', 'abstain', 'HTTP 429'],
])('names a provider that answers %i %s', async (status, body, name, outcome, detail) => {
  const { monitor, provider, api } = await startApi();
  provider.handler = (_request, response) =>
    response.writeHead(status, { location: api.url }).end(body);
  const attempt = await probeAt(monitor());
  expect([wordFor(attempt), attempt.outcome, attempt.response]).toEqual([name, outcome, null]);
  expect(attempt.failure?.detail).toContain(`the identity provider 127.0.0.1:${provider.port}`);
  expect(attempt.failure?.detail).toContain(detail);
  expect(api.connections).toBe(0);
});

it.each(['basic', 'body'] as const)('reports the refusal that matters (%s)', async (takes) => {
  const { monitor } = await startApi({ takes });
  const { failure } = await probeAt(monitor({ scopes: ['admin'] }));
  expect(failure?.detail).toContain('HTTP 400 (invalid_scope)');
});

it('retries a provider that cannot be reached, also for a POST', async () => {
  const { auth, api } = await startApi();
  const http = {
    method: 'POST',
    auth: auth({ tokenUrl: `http://127.0.0.1:${await closedPort()}/` }),
  } as const;
  const attempts = await attemptsAt({ url: api.url, http, retries: 1 });
  expect(attempts.map(wordFor)).toEqual(['oauth_unavailable', 'oauth_unavailable']);
});

it('is down if the provider hangs, unless the job came late', async () => {
  const { monitor, provider } = await startApi();
  provider.handler = () => null;
  expect(wordFor(await probeAt(monitor(), { withinMs: 200 }))).toBe('oauth_unavailable');
  expect(wordFor(await probeAt(monitor(), { leftMs: 200 }))).toBe('job_late');
});

it("does not count the provider's time as latency", async () => {
  const { monitor } = await startApi({ afterMs: 400 });
  const startedAt = performance.now();
  const { durationMs } = await probeAt(monitor());
  expect(performance.now() - startedAt - durationMs).toBeGreaterThan(390);
});

it('verifies the provider by its own TLS settings, and guards its address', async () => {
  const { monitor, provider } = await startApi();
  const identity = makeCertificate({ commonName: 'id', names: ['localhost'] });
  const { port } = await using(startHttpTarget(provider.handler, { identity }));
  const tokenUrl = `https://localhost:${port}/token`;
  expect(wordFor(await probeAt(monitor({ tokenUrl })))).toBe('oauth_unavailable');
  const tls = { ca: identity.certificate };
  expect(wordFor(await probeAt(monitor({ tokenUrl, tls })))).toBe('up');
  const guard = createGuard({ allow: [] });
  expect(wordFor(await probeAt(monitor(), { guard }))).toBe('blocked_target');
  expect(provider.connections).toBe(0);
});

it('shows no token that the target echoes, and sends none to another origin', async () => {
  const { monitor, api } = await startApi();
  const { failure } = await probeAt({ ...monitor(), assertions: ['body contains "x-y-z"'] });
  expect(failure?.detail).toContain('Bearer [secret]');
  const received: unknown[] = [];
  const other = await using(
    startHttpTarget(({ headers }, response) =>
      response.end(String(received.push(headers.authorization))),
    ),
  );
  api.handler = (_request, response) => response.writeHead(302, { location: other.url }).end();
  await probeAt(monitor());
  expect(received).toEqual([undefined]);
});
