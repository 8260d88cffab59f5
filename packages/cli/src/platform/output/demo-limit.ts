/** Tells the user of the demo how to get a private address checked. */
import { DemoResource } from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';

export const DEMO_LIMIT =
  'The demo may not check your private network. `trustmonitor demo end` lifts that limit, and keeps what you made.';

/** False also if the server does not say. */
export async function isDemo(api: Pick<ApiClient, 'get'>): Promise<boolean> {
  const demo = await api.get('/v1/demo', DemoResource).catch(() => null);
  return demo?.state === 'running' || demo?.state === 'failed';
}
