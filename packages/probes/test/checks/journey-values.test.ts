/** Generated values and repeated steps. */
import { json } from 'node:stream/consumers';
import { type StepInput, writtenMonitor } from '@trustmonitor/protocol';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { describe, expect, it } from 'vitest';
import { generate } from '../../src/http/generated-values.ts';
import { validateMonitor } from '../../src/validate/index.ts';
import { attemptsAt, probeAt, using, wordFor } from '../support/probing.ts';

const journey = (...steps: StepInput[]) => ({ type: 'journey', steps }) as const;
/** The key of RFC 6238 appendix B. */
const KEY = 'GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ';

describe('generated values', () => {
  it('are new in each run, and the same in its steps and retries', async () => {
    const bodies: unknown[] = [];
    const { url } = await using(
      startHttpTarget((request, response) => {
        void json(request).then((body) =>
          bodies.push(body) === 2 ? response.destroy() : response.end(),
        );
      }),
    );
    const body = { id: '${uuid}', mail: '${random}@shop.test', n: '${n}' };
    const request = { method: 'PUT', url, json: body } as const;
    const orders = journey(
      { name: 'One', generate: { n: { type: 'integer', min: 7, max: 7 } }, request },
      { name: 'Two', request },
    );
    expect((await attemptsAt({ ...orders, retries: 1 })).map(wordFor)).toEqual([
      'read_reset',
      'up',
    ]);
    await probeAt(orders);
    const [first, , , , next] = bodies;
    expect(first).toEqual({
      id: expect.stringMatching(/^[\da-f-]{36}$/),
      mail: expect.stringMatching(/^[a-z\d]{16}@shop\.test$/),
      n: 7,
    });
    expect(bodies).toEqual([first, first, first, first, next, next]);
    expect(next).not.toEqual(first);
  });

  it.each([
    [59, '94287082'],
    [1_111_111_109, '07081804'],
    [20_000_000_000, '65353130'],
  ])('give the code of RFC 6238 at %i', (seconds, code) => {
    const how = { type: 'totp', key: { secretRef: 'key' }, digits: 8 } as const;
    const key = KEY.toLowerCase().replace(/.{4}/g, '$& ');
    expect(generate(how, { key }, seconds * 1_000)).toBe(code);
  });

  it('give times', () => {
    const nowMs = Date.parse('2027-03-01T00:00:01.500Z');
    expect(generate({ type: 'time' }, {}, nowMs)).toBe('2027-03-01T00:00:01.500Z');
    expect(generate({ type: 'time', offset: '-1d', format: 'date' }, {}, nowMs)).toBe('2027-02-28');
    expect(generate({ type: 'time', offset: '2m', format: 'unix' }, {}, 1_500)).toBe(121);
  });
});

describe('a repeated step', () => {
  async function polling(readyAt: number) {
    let asked = 0;
    const { url } = await using(
      startHttpTarget((_request, response) => {
        asked += 1;
        response.end(asked >= readyAt ? 'ready' : 'pending');
      }),
    );
    const assertions = ['body == "ready"'];
    const step = { name: 'Wait', repeatEvery: '100ms', request: { url }, assertions };
    return { step, asked: () => asked };
  }

  it('ends when its assertions hold', async () => {
    const { step, asked } = await polling(3);
    expect((await probeAt(journey(step))).failure).toBeNull();
    expect(asked()).toBe(3);
  });

  it('fails with the last answer when its time is over', async () => {
    const { step } = await polling(Infinity);
    expect((await probeAt(journey({ ...step, timeout: '1s' }))).failure).toMatchObject({
      class: 'assertion_failed',
      detail: expect.stringMatching(/pending.*\(tried /),
    });
  });

  it('abstains if the job ends first', async () => {
    const { step } = await polling(Infinity);
    expect(wordFor(await probeAt(journey(step), { withinMs: 10_000, leftMs: 400 }))).toBe(
      'job_late',
    );
  });
});

describe('saving', () => {
  const first = { name: 'Open', request: { url: 'https://shop.test/?id=${uuid}' } };
  const save = (step: Omit<StepInput, 'name'>) =>
    validateMonitor({ name: 'shop', ...journey(first, { name: 'Next', ...step }) }, {});

  it('keeps what was written', () => {
    const step = {
      repeatEvery: '1s',
      generate: { code: { type: 'totp', key: KEY } },
      request: { submit: '#login', idempotent: true, form: { otp: '${code}' } },
      save: { next: 'css(a.next) attribute href matches "=(.*)" | urlDecode' },
    } as const;
    const { monitor } = save(step);
    const generated = {
      code: { type: 'totp', key: { secretRef: 'steps.next.generate.code.key' } },
    };
    expect(writtenMonitor(monitor)).toHaveProperty('steps', [
      first,
      { name: 'Next', ...step, generate: generated },
    ]);
  });

  const { request } = first;
  it.each<[string, Omit<StepInput, 'name'>]>([
    ['request/url is required', { request: {} }],
    ['request/url cannot be combined with submit', { request: { ...request, submit: 'form' } }],
    ['request/submit has no valid CSS selector', { request: { submit: 'form[' } }],
    ['save/a has no valid CSS selector', { request, save: { a: 'css(a:nothing)' } }],
    ['repeatEvery would send this', { request: { ...request, json: {} }, repeatEvery: '1s' }],
    ['repeatEvery must be shorter', { request, repeatEvery: '1m' }],
    ['generate/c/key is not Base32', { request, generate: { c: { type: 'totp', key: '0189' } } }],
    ['generate/uuid is a built-in', { request, generate: { uuid: { type: 'uuid' } } }],
  ])('says that %s', (message, step) => {
    expect(() => save(step)).toThrow(`/steps/1/${message}`);
  });
});
