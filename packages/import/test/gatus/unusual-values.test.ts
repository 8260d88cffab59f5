import { expect, test } from 'vitest';
import { importGatus } from '../../src/index.ts';

function read(url: string, condition: string) {
  const text = JSON.stringify({ endpoints: [{ name: 'a', url, conditions: [condition] }] });
  return importGatus([{ file: 'config.yaml', text }]).monitors[0];
}

test.each([
  ['999', 'status == 999'],
  ['any(200, 999)', 'status in 200, 999'],
])('the status %s is kept', (status, assertion) => {
  expect(read('https://a.example/', `[STATUS] == ${status}`)?.assertions).toEqual([assertion]);
});

test.each(['tcp', 'udp', 'tls', 'starttls', 'grpc'])(
  'a variable holds the host and port of %s',
  (scheme) => {
    const monitor = read(`${scheme}://\${TV}`, '[CONNECTED] == true');
    expect([monitor?.host, monitor?.port]).toEqual(['${TV}', undefined]);
  },
);
