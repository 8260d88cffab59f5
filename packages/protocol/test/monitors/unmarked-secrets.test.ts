/** Secrets that nobody marked stay out of definitions, and so out of evidence. */
import { describe, expect, it } from 'vitest';
import {
  completeMonitor,
  completeMonitorWithSecrets,
  exposedSecrets,
  writtenMonitor,
  type MonitorInput,
} from '../../src/index.ts';

const URL = 'https://shop.example/';
const VALUE = 'made-up-value';
const complete = (input: Partial<MonitorInput>) =>
  completeMonitorWithSecrets({ name: 'shop', ...input });

/** Each way of sending a named value. */
const PLACES: Record<string, (name: string, value: string) => Partial<MonitorInput>> = {
  header: (name, value) => ({ url: URL, http: { headers: { [name]: value } } }),
  query: (name, value) => ({ url: `${URL}?page=2&${name}=${encodeURIComponent(value)}` }),
  json: (name, value) => ({ url: URL, http: { body: JSON.stringify({ a: { [name]: value } }) } }),
  form: (name, value) => ({ url: URL, http: { body: `a=b&${name}=${value.replace(' ', '')}` } }),
  xml: (name, value) => ({ url: URL, http: { body: `<a><s:${name}>${value}</s:${name}></a>` } }),
  metadata: (name, value) => ({
    type: 'grpc',
    host: 'shop.example',
    grpc: { headers: { [name]: value } },
  }),
  message: (name, value) => ({
    type: 'websocket',
    url: 'wss://shop.example/',
    websocket: { send: JSON.stringify({ [name]: value }) },
  }),
  stepJson: (name, value) => step({ json: { a: [{ [name]: value }] } }),
  stepForm: (name, value) => step({ form: { [name]: value } }),
};
const step = (request: object): Partial<MonitorInput> => ({
  type: 'journey',
  steps: [
    { name: 'first', request: { url: URL }, save: { csrf: 'cookie(csrf)' } },
    { name: 'second', request: { url: URL, ...request } },
  ],
});

// In parts, so that no scanner takes this file for a leak.
const SECRET = [
  ['CF-Access-Client-Secret', VALUE],
  ['x-vercel-protection-bypass', VALUE],
  ['Ocp-Apim-Subscription-Key', VALUE],
  ['PRIVATE-TOKEN', VALUE],
  ['clientSecret', VALUE],
  ['csrftoken', VALUE],
  ['pw', VALUE],
  ['X-Pin', VALUE],
  ['session_id', VALUE],
  ['x-shop', ['sk', 'live', 'abcdefghijklmnop'].join('_')],
  ['x-shop', ['eyJhbGciOiJub25lIn0', 'eyJzdWIiOiIxIn0', ''].join('.')],
  ['x-shop', '9f86d081884c7d659a2feaa0c55ad015'],
  ['x-shop', 'q7Zr2LmX9vB4kTn8WcY1pHs6'],
] as const;
const HARMLESS = [
  ['x-vercel-set-bypass-cookie', 'true'],
  ['Idempotency-Key', 'monitor'],
  ['token_type', 'access'],
  ['max_tokens', '100'],
  ['author', 'ada'],
  ['keyword', 'shoes'],
  ['operationName', 'getOrdersByCustomerSince2024'],
  ['x-tenant', '123e4567-e89b-12d3-a456-426614174000'],
] as const;

describe.each(Object.entries(PLACES))('a value sent as %s', (_place, inputOf) => {
  it('is a secret if its name or its value looks like one', () => {
    for (const [name, value] of SECRET) {
      const { monitor, secrets } = complete(inputOf(name, value));
      expect(JSON.stringify(monitor), name).not.toContain(value);
      expect(Object.values(secrets), name).toEqual([expect.stringContaining(value)]);
      expect(exposedSecrets(monitor), name).toEqual([]);
    }
  });

  it('stays readable otherwise', () => {
    for (const [name, value] of HARMLESS) {
      const { monitor, secrets } = complete(inputOf(name, value));
      expect([secrets, exposedSecrets(monitor)], name).toEqual([{}, []]);
    }
  });

  it('stays readable if it is marked public, also after an export, and is found without the mark', () => {
    const input = { ...inputOf('x-map-key', VALUE), publicFields: ['X-Map-Key'] };
    const { monitor, secrets } = complete(input);
    expect([secrets, exposedSecrets(monitor)]).toEqual([{}, []]);
    expect(completeMonitor(writtenMonitor(monitor))).toEqual(monitor);
    expect(exposedSecrets({ check: monitor.check })).toEqual(['x-map-key']);
  });
});

describe('what cannot become a secret', () => {
  it('is a value that a step saved', () => {
    const requests = [
      { headers: { 'x-csrf-token': '${csrf}' } },
      { url: `${URL}?csrf_token=\${csrf}` },
      { json: { csrfToken: '${csrf}' } },
      { body: 'csrf_token=${csrf}' },
    ];
    for (const request of requests) {
      const { monitor, secrets } = complete(step(request));
      expect([secrets, exposedSecrets(monitor)]).toEqual([{}, []]);
    }
  });

  it('is accepted as before, and reported', () => {
    const inputs: Partial<MonitorInput>[] = [
      { type: 'websocket', url: `wss://shop.example/?my_token=${VALUE}` },
      { url: `${URL}#my_token=${VALUE}` },
      { url: `${URL}?my_token=a1b&my_token=c2d` },
      step({ body: `my_token=${VALUE}&csrf=\${csrf}` }),
    ];
    for (const input of inputs)
      expect(exposedSecrets(complete(input).monitor)).toEqual(['my_token']);
  });
});

it('never publishes an authorization header', () => {
  const http = { headers: { authorization: VALUE } };
  const { monitor } = complete({ url: URL, http, publicFields: ['authorization'] });
  expect(JSON.stringify(monitor)).not.toContain(VALUE);
});
