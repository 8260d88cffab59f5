/** The demo target's process, and the monitor that watches it. */
import { TrustMonitorError, type MonitorInput } from '@trustmonitor/protocol';
import { idleClock } from '@trustmonitor/timeouts';
import { DEMO_LOGIN } from '../demo-target/orders.ts';
import { readTarget } from '../demo-target/target-files.ts';
import { ensurePrivateFolder } from '@trustmonitor/cli-base/data-folder/files';
import { filesOf, processGroup } from './parts.ts';
import { environmentWithout, type Runtime } from './runtime.ts';
import { demoTargetScript } from './scripts.ts';
import type { Supervised } from './supervise.ts';
import type { DemoDescription } from '@trustmonitor/cli-base/data-folder/stack-file';
import { until } from '@trustmonitor/cli-base/until';

const START_LIMIT_MS = 15_000;
const NAME = 'demo-target';

export const DEMO_MONITOR_ID = 'demo-shop';
export const DEMO_OWNER = 'demo';

/** Whether a demo target has ever run in this folder: then its monitor is in the database. */
export async function hasRunDemo({ paths }: Runtime): Promise<boolean> {
  return (await readTarget(paths.demoFolder)) !== null;
}

export async function startDemoTarget(runtime: Runtime): Promise<Supervised> {
  const { paths, settings } = runtime;
  await ensurePrivateFolder(paths.demoFolder);
  const env = environmentWithout(
    ['DATABASE_URL', 'TM_TOKEN', 'TM_OPA_TOKEN'],
    settings.environment,
  );
  const start = processGroup('demo target', runtime);
  return start(NAME, [demoTargetScript(), paths.demoFolder], env);
}

export async function waitForDemoTarget(runtime: Runtime): Promise<DemoDescription> {
  const described = await until(
    async () => {
      const found = await readTarget(runtime.paths.demoFolder);
      return found !== null && found.pid === runtime.pids.get(NAME) ? found : null;
    },
    { withinMs: START_LIMIT_MS, clock: idleClock(() => process.pid), signal: runtime.signal },
  );
  if (described === null) {
    throw new TrustMonitorError('internal', 'the demo target did not start', {
      where: filesOf(NAME, runtime).logFile,
      hint: 'its log says why',
    });
  }
  return {
    url: `http://127.0.0.1:${described.port}/`,
    controlUrl: `http://127.0.0.1:${described.controlPort}/`,
  };
}

/** Short intervals, so that an incident opens within seconds. */
export function demoMonitors({ url }: Pick<DemoDescription, 'url'>): MonitorInput[] {
  return [
    {
      id: DEMO_MONITOR_ID,
      name: 'Demo shop',
      url,
      interval: '5s',
      timeout: '2s',
      assertions: ['status == 200', 'json($.shop) == "open"'],
    },
    {
      id: 'demo-order',
      name: 'Demo order',
      type: 'journey',
      interval: '10s',
      timeout: '4s',
      steps: orderSteps(url),
    },
  ];
}

/** A customer's order, followed by a cleanup step. */
function orderSteps(url: string): NonNullable<MonitorInput['steps']> {
  const { user, password } = DEMO_LOGIN;
  const headers = { authorization: 'Bearer ${token}' };
  return [
    {
      name: 'Sign in',
      request: { url: `${url}login`, json: { user, password: { secret: password } } },
      save: { token: 'json($.access_token)' },
    },
    {
      name: 'Fill the cart',
      request: {
        method: 'PUT',
        url: `${url}cart`,
        headers,
        json: { item: 'teapot', quantity: 2 },
      },
      assertions: ['json($.total) == 50'],
    },
    {
      name: 'Order',
      request: { method: 'POST', url: `${url}orders`, headers },
      assertions: ['status == 201'],
      save: { id: 'header(location) matches "/orders/([0-9]+)"' },
    },
    {
      name: 'Look at the order',
      request: { url: `${url}orders/\${id}`, headers },
      assertions: ['json($.status) == "confirmed"', 'json($.items) == 2'],
    },
    {
      name: 'Cancel the order',
      always: true,
      request: { method: 'DELETE', url: `${url}orders/\${id}`, headers },
    },
  ];
}
