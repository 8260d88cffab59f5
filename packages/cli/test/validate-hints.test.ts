/** `validate` leads from assertions that cause false outages to `warn`. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder, tm } from './harness.ts';

test('names each assertion about certificates or latency, and still accepts the file', async () => {
  const file = join(await scratchFolder(), 'm.yaml');
  const assertions = ['status == 200', 'cert.daysLeft > 14', 'latency < 1s'];
  const monitors = [{ name: 'Shop', url: 'https://shop.example/', assertions }];
  await writeFile(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors }));
  const { code, stderr } = await tm(['validate', file]);
  expect(code).toBe(0);
  expect(stderr.match(/(?<=Hint: under assertions, ").*(?=" opens)/g)).toEqual(assertions.slice(1));
});
