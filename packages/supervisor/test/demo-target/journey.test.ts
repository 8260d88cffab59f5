/** Runs the documented journey example against the demo shop. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createGuard, runCheck } from '@trustmonitor/probes';
import {
  MONITOR_KIND,
  completeMonitorWithSecrets,
  type MonitorInput,
} from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { DEMO_LOGIN } from '../../src/demo-target/orders.ts';
import { WELL, type DemoState } from '../../src/demo-target/modes.ts';
import { openShop } from '../../src/demo-target/shop.ts';
import { loadMonitors } from '../../../cli-base/src/monitors-file/load.ts';
import { exportFile, yamlOf } from '../../../cli/src/platform/monitors-file/write.ts';
import { demoMonitors } from '../../src/stack/demo.ts';
import { fakeApi } from '../../../cli/test/support/fake-api.ts';
import { scratchFolder, tm } from '../../../cli/test/support/harness.ts';

const SHOP_PASSWORD = DEMO_LOGIN.password;

/** A copy of the example that targets `url`. */
async function exampleAt(url: string): Promise<string> {
  const document = await readFile(
    new URL('../../../../docs/reference/journeys.md', import.meta.url),
    'utf8',
  );
  const [, yaml = ''] = /<!-- journey -->\s+```yaml\n(.*?)```/s.exec(document) ?? [];
  const file = join(await scratchFolder(), 'monitors.yaml');
  const text = yaml.replaceAll('https://shop.example/', url);
  await writeFile(file, `apiVersion: trustmonitor/v1\n${text}`);
  return file;
}

async function shopIn(state: DemoState = WELL) {
  const shop = await openShop(0, state);
  onTestFinished(() => shop.close());
  return { shop, url: `http://127.0.0.1:${shop.port}/` };
}

async function stepsOf(input: MonitorInput) {
  const { monitor, secrets } = completeMonitorWithSecrets(input);
  const attempts = await runCheck(monitor.check, {
    deadlineAt: performance.now() + monitor.check.timeoutMs + 1_000,
    signal: new AbortController().signal,
    guard: createGuard({ allow: ['127.0.0.1'] }),
    secrets,
  });
  const last = attempts.at(-1);
  return { reason: last?.failure?.detail, steps: last?.steps?.map(({ outcome }) => outcome) };
}

test('the documented example places an order and detects lost orders', async () => {
  const { shop, url } = await shopIn();
  const loaded = await loadMonitors(await exampleAt(url), { SHOP_PASSWORD, token: 'unused' });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.faults));
  const [monitor] = loaded.loaded.body.monitors;
  const [, demo] = demoMonitors({ url });
  for (const input of [monitor, demo] as MonitorInput[]) {
    expect(await stepsOf(input)).toEqual({
      reason: undefined,
      steps: ['up', 'up', 'up', 'up', 'up'],
    });
  }
  await shop.setState({ mode: 'wrong', regions: [] });
  expect(await stepsOf(monitor as MonitorInput)).toEqual({
    reason: 'Look at the order: expected json($.status) == "confirmed", but $.status was "lost"',
    steps: ['up', 'up', 'up', 'down', 'up'],
  });
});

test('reports an unsaved variable, and exports a journey as written', async () => {
  const file = await exampleAt('https://shop.example/');
  const text = await readFile(file, 'utf8');
  await writeFile(file, text.replace('orders/${id}', 'orders/${ids}'));
  const { code, stderr } = await tm(['validate', file], { env: { SHOP_PASSWORD } });
  expect([code, stderr]).toEqual([
    2,
    expect.stringMatching(/yaml:3\d:.*no step saves ids.*\$\{id\}/),
  ]);

  await writeFile(file, text);
  const loaded = await loadMonitors(file, { SHOP_PASSWORD });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.faults));
  const { monitor } = completeMonitorWithSecrets(loaded.loaded.body.monitors[0] as MonitorInput);
  const shown = new Map([[MONITOR_KIND, [monitor]]]);
  const exported = exportFile(shown, { owner: null, keepsSecrets: false });
  const yaml = yamlOf(exported.document);
  expect(yaml).toContain('url: https://shop.example/orders/${id}');
  expect(yaml).toContain('secret: ${ORDER_STEPS_SIGN_IN_JSON_PASSWORD}');
  await writeFile(file, yaml);
  const again = await loadMonitors(file, { ORDER_STEPS_SIGN_IN_JSON_PASSWORD: SHOP_PASSWORD });
  if (!again.ok) throw new Error(JSON.stringify(again.faults));
  const [input] = again.loaded.body.monitors;
  expect(completeMonitorWithSecrets(input as MonitorInput).monitor).toEqual(monitor);
});

test('`check --file` runs a monitor of a file once', async () => {
  const api = await fakeApi(() => ({ body: '' }));
  const env = { TM_URL: api.url, TM_TOKEN: 't', SHOP_PASSWORD };
  await tm(['check', '--file', await exampleAt('https://shop.example/'), 'order'], { env });
  const body = api.asked[0]?.body as MonitorInput | undefined;
  expect(Object.keys(body ?? {}).toSorted()).toEqual(['steps', 'timeout', 'type']);
  const other = await tm(['check', '--file', await exampleAt('https://a.example/'), 'x'], { env });
  expect([other.code, other.stderr]).toEqual([
    2,
    expect.stringContaining('name one of them: order'),
  ]);
});
