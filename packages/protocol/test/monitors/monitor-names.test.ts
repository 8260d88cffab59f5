import { describe, expect, it } from 'vitest';
import { completeMonitor, monitorInputParser, testRunOf } from '../../src/index.ts';

const complete = (input: object) => completeMonitor(monitorInputParser.parse(input));

describe('a monitor without a name', () => {
  it('is whole with an endpoint, a status and a timeout', () => {
    const rest = { expected_status: 200, timeout: 5 };
    const url = 'https://api.example/health';

    expect(complete({ endpoint: url, ...rest })).toEqual(
      complete({ id: 'api-example-health', name: 'api.example/health', url, ...rest }),
    );
  });

  it.each([
    [{ url: 'https://shop.example/' }, 'shop.example'],
    [{ url: 'https://me:p@ss@shop.example:8443/a/?token=secret#b' }, 'shop.example:8443/a'],
    [{ type: 'tcp', host: 'db.example', port: 5432 }, 'tcp://db.example:5432'],
    [{ type: 'icmp', host: 'db.example' }, 'icmp://db.example'],
  ])('is named after its address, without secrets: %j', (input, name) => {
    expect(complete(input).name).toBe(name);
  });

  it('is refused if it has no address', () => {
    expect(() => complete({ type: 'heartbeat', heartbeat: { period: '1h' } })).toThrow(
      '/name is required',
    );
  });
});

describe('a second name', () => {
  it('is refused beside the first', () => {
    expect(() => complete({ url: 'https://a.example/', endpoint: 'https://b.example/' })).toThrow(
      '/endpoint is another name for `url`',
    );
  });

  it('is the place of its errors', () => {
    expect(() => complete({ endpoint: 'ftp://a.example/' })).toThrow(
      '/endpoint "ftp://a.example/" is not an http or https URL',
    );
  });
});

it.each(['tcp', 'tls', 'udp'])('a %s address as `url` is refused with what to write', (type) => {
  expect(() => complete({ url: `${type}://a.example:22` })).toThrow(
    `write \`type: ${type}\` with \`host\` and \`port\``,
  );
});

describe('expected_status', () => {
  it('overrides the inherited assertions that rule it out, also in a test run', () => {
    const input = { url: 'https://shop.example/', expected_status: 401 };
    const defaults = { assertions: ['status in 2xx', 'status != 429', 'body contains "a"'] };
    const assertions = ['status == 401', 'status != 429', 'body contains "a"'];

    expect(completeMonitor(input, defaults)).toEqual(complete({ url: input.url, assertions }));
    expect(testRunOf(input, defaults)).toEqual({ url: input.url, assertions });
  });
});

describe('a test run', () => {
  it('leaves out assertions on traffic, which one round cannot judge', () => {
    const url = 'https://shop.example/';
    const assertions = ['traffic.errorRate < 1%', 'status == 204'];

    expect(testRunOf({ url, labels: { service: 'shop' }, assertions })).toEqual({
      url,
      assertions: ['status == 204'],
    });
  });

  it('is refused for a heartbeat', () => {
    const job = { name: 'job', type: 'heartbeat', heartbeat: { period: '1h' } } as const;

    expect(() => testRunOf(job)).toThrow('heartbeat has no test run');
  });
});
