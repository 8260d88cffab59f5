/** `validate` says what a valid file would do that its author may not expect. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder, tm } from '../../support/harness.ts';

test('names each assertion about certificates or latency, and still accepts the file', async () => {
  const file = join(await scratchFolder(), 'm.yaml');
  const assertions = ['status == 200', 'cert.daysLeft > 14', 'latency < 1s'];
  const monitors = [{ name: 'Shop', url: 'https://shop.example/', assertions }];
  await writeFile(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors }));
  const { code, stderr } = await tm(['validate', file]);
  expect(code).toBe(0);
  expect(stderr.match(/(?<=Hint: under assertions, ").*(?=" opens)/g)).toEqual(assertions.slice(1));
});

test('names each value from the environment that evidence would show, and never prints one', async () => {
  const file = join(await scratchFolder(), 'm.yaml');
  const headers = {
    'CF-Access-Client-Secret': '${ACCESS}',
    'x-marked': { secret: '${MARKED}' },
    'x-tenant': '${TENANT}',
  };
  const monitors = [
    {
      id: 'a',
      url: 'https://shop.example/${HOOK}',
      labels: { team: '${TEAM}' },
      http: { headers },
    },
    { id: 'b', url: '${WHOLE}', http: { headers } },
    { id: 'c', type: 'websocket', url: 'wss://chat.example/?my_token=abcdef' },
  ];
  await writeFile(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors }));
  const env = {
    ...Object.fromEntries(
      ['ACCESS', 'MARKED', 'TENANT', 'HOOK', 'TEAM'].map((name) => [name, `planted-${name}`]),
    ),
    WHOLE: 'https://planted.example/?token=abcdef',
  };
  const json = await tm(['validate', file, '--json'], { env });
  expect((JSON.parse(json.stdout) as { revealed: unknown }).revealed).toEqual([
    { name: 'HOOK', kind: 'variable', monitors: ['a'] },
    { name: 'TENANT', kind: 'variable', monitors: ['a', 'b'] },
    { name: 'WHOLE', kind: 'variable', monitors: ['b'] },
    { name: 'my_token', kind: 'secret', monitors: ['c'] },
  ]);
  const { code, stderr } = await tm(['validate', file], { env });
  expect(code).toBe(0);
  expect(stderr).toContain('Evidence of a and 1 other monitor would show the value of ${TENANT}.');
  expect(stderr).not.toContain('planted');
});

async function validate(monitor: object) {
  const file = join(await scratchFolder(), 'm.yaml');
  await writeFile(
    file,
    JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors: [{ name: 'a', ...monitor }] }),
  );
  return tm(['validate', file]);
}

test('names both of two ports that contradict each other', async () => {
  const { code, stderr } = await validate({ type: 'tcp', host: 'db.example:9', port: 8080 });
  expect(code).toBe(0);
  expect(stderr).toContain('in a, `host` names port 9, but port 8080 is checked');
});

test('names a rule that the file turns off, although it is always on', async () => {
  const strict = { secretDetection: false, hostPort: true, wholeBody: false };
  const { code, stderr } = await validate({ url: 'https://shop.example/', strict });
  expect(code).toBe(0);
  expect(stderr.match(/\w+(?=: false` has no effect)/g)).toEqual(['secretDetection']);
});

test('a mistake in a connection string does not change the type', async () => {
  const { stderr } = await validate({
    url: 'mysql://db.example?ssl-mode=no',
    mysql: { username: 'a' },
  });
  expect(stderr).toContain('must have ssl-mode');
  expect(stderr).not.toMatch(/type http|is also in/);
});
