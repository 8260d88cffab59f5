/** Journey input: its completed form, and its errors. */
import { describe, expect, test } from 'vitest';
import {
  completeMonitorWithSecrets,
  isTrustMonitorError,
  monitorInputParser,
  writtenMonitor,
  type StepInput,
} from '../../src/index.ts';

const URL = 'https://shop.example/';
const first: StepInput = {
  name: 'sign in',
  request: { url: `${URL}login` },
  save: { token: 'json($.access_token)' },
};

const complete = (steps: unknown, more: object = {}) =>
  completeMonitorWithSecrets(
    monitorInputParser.parse({ id: 'x', name: 'X', type: 'journey', steps, ...more }),
  );

function stepsOf(steps: unknown, more: object = {}) {
  const { check } = complete(steps, more).monitor;
  if (check.type !== 'journey') throw new Error(check.type);
  return check.journey;
}

/** A step after the first, with this request. */
const then = (request: object, more: object = {}) => [
  first,
  { name: 'then', request: { url: URL, ...request }, ...more },
];

describe('steps', () => {
  test.each<[string, unknown, object, string, string]>([
    ['none', undefined, {}, '/steps', 'is required by journey'],
    ['a URL of the monitor', [first], { url: URL }, '/url', 'is not used by journey'],
    ['a name twice', [first, { ...first, name: 'Sign-in' }], {}, '/steps/1/name', 'step 1'],
    ['an unknown value', then({ url: `${URL}\${tokn}` }), {}, '/steps/1/request/url', '${token}?'],
    ['an unsaved value', then({ body: '${id}' }), {}, '/steps/1/request/body', 'add save: { id'],
    [
      'a value that is saved later',
      [{ name: 'early', request: { url: URL, json: { a: ['${token}'] } } }, first],
      {},
      '/steps/0/request/json/a/0',
      '"sign in" saves later: move that step up',
    ],
    [
      'a value of the same step',
      [{ ...first, request: { url: `${URL}\${token}` } }],
      {},
      '/steps/0/request/url',
      'this very request',
    ],
    [
      'a value that may be missing',
      [
        { ...first, always: true },
        { name: 'b', request: { url: URL, body: '${token}' } },
      ],
      {},
      '/steps/1/request/body',
      'may fail',
    ],
    ['no name', then({ body: '${a b}' }), {}, '/steps/1/request/body', 'write $${ for a plain ${'],
    [
      'a host by value',
      then({ url: 'https://${token}.x/' }),
      {},
      '/steps/1/request/url',
      'its host',
    ],
    [
      'a credential beside a value',
      then({ headers: { cookie: 's3cr3t ${token}' } }),
      {},
      '/steps/1/request/headers/cookie',
      'such as Bearer ${token}',
    ],
    [
      'two bodies',
      then({ json: {}, body: 'x' }),
      {},
      '/steps/1/request/body',
      'combined with json',
    ],
    [
      'a bad header',
      then({ headers: { 'a b': 'c' } }),
      {},
      '/steps/1/request/headers/a b',
      'header name',
    ],
    ['a bad place', [{ ...first, save: { a: 'json(a)' } }], {}, '/steps/0/save/a', 'starts with $'],
    ['a bad name', [{ ...first, save: { 'a-b': 'body' } }], {}, '/steps/0/save/a-b', 'order_id'],
    ['a bad assertion', [{ ...first, assertions: ['x'] }], {}, '/steps/0/assertions/0', 'column 1'],
    [
      'a step that is too long',
      [{ ...first, timeout: '1m' }],
      {},
      '/steps/0/timeout',
      'for all steps',
    ],
    ['none that decides', [{ ...first, always: true }], {}, '/steps', 'decide nothing'],
    ['steps of another type', [first], { type: 'http', url: URL }, '/steps', 'type: journey'],
    ['all addresses', [first], { addresses: 'all' }, '/addresses', 'is not used by journey'],
  ])('with %s are refused', (_name, steps, more, pointer, words) => {
    const refused = (() => {
      try {
        return complete(steps, more);
      } catch (error) {
        return error;
      }
    })();
    if (!isTrustMonitorError(refused)) throw new Error('taken', { cause: refused });
    expect(refused.fields[0]).toMatchObject({
      pointer,
      detail: expect.stringContaining(words) as string,
    });
  });

  test('report all errors in their values at once', () => {
    const steps = [first, { name: 'b', request: { url: `${URL}\${a}`, body: '${b}' } }];
    expect(() => complete(steps)).toThrow(
      expect.objectContaining({ fields: [expect.anything(), expect.anything()] }) as Error,
    );
  });

  test('keep secrets out of the definition, and saved values readable', () => {
    const { monitor, secrets } = complete(
      then(
        {
          url: `${URL}?token=\${token}&key=k3y`,
          headers: { Authorization: 'Bearer ${token}', 'x-api-key': 'planted' },
          json: { user: 'eve', password: 'planted', pin: { secret: 'planted' }, of: '${token}' },
        },
        { name: 'Then' },
      ),
    );
    const text = JSON.stringify(monitor);
    expect(text).not.toMatch(/planted|k3y/);
    expect(text).toContain('"authorization":"Bearer ${token}"');
    expect(text).toContain('?token=${token}');
    expect(secrets).toEqual({
      'steps.then.http.query.key': 'k3y',
      'steps.then.http.headers.x-api-key': 'planted',
      'steps.then.json.password': 'planted',
      'steps.then.json.pin': 'planted',
    });
  });

  test('share the timeout, with some reserved for cleanup', () => {
    const last = { name: 'out', always: true, request: { url: URL } };
    expect(stepsOf([first, last])).toMatchObject({
      budgetMs: 8_000,
      steps: [{ timeoutMs: 8_000 }, { timeoutMs: 2_000, always: true }],
    });
    const own = stepsOf([
      { ...first, timeout: '1s' },
      { ...last, timeout: '4s' },
    ]);
    expect([own.budgetMs, ...own.steps.map(({ timeoutMs }) => timeoutMs)]).toEqual([
      6_000, 1_000, 4_000,
    ]);
  });

  test('are written back as short as they were', () => {
    const steps = [
      first,
      {
        name: 'order',
        timeout: '2s',
        request: {
          url: `${URL}orders`,
          headers: { authorization: 'Bearer ${token}' },
          form: { a: 'b' },
        },
        assertions: ['status == 201', 'latency < 1s'],
        save: { id: 'header(location) matches "/([0-9]+)"', all: 'body', csrf: 'cookie(csrf)' },
      },
      {
        name: 'out',
        always: true,
        request: { url: '${all}', method: 'DELETE', tls: { verify: false } },
      },
    ];
    const written = writtenMonitor(complete(steps, { evidence: { captureBody: 'none' } }).monitor);
    expect(written).toEqual({
      id: 'x',
      name: 'X',
      type: 'journey',
      steps,
      evidence: { captureBody: 'none' },
    });
  });
});
