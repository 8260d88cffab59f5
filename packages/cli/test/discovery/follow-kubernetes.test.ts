/** Lists, watches and statuses, against a stand-in for the API server of a cluster. */
import type { MonitorResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openKubernetes } from '../../src/discovery/kubernetes/index.ts';
import type { Outcome } from '../../src/discovery/source.ts';
import { KubeApi } from '../support/kube-api.ts';

const listeningOn = (port: number) => ({ spec: { ports: [{ port }] } });

test('a cluster is listed once, then watched, and listed again when its version has expired', async () => {
  const cluster = new KubeApi();
  const env = await cluster.start();
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const watcher = {
    signal: stop.signal,
    onChange: vi.fn(),
    onTrouble: vi.fn<(text: string) => void>(),
  };
  const source = await openKubernetes(env, {}, watcher);
  const read = async () =>
    (await source.read(false)).objects.flatMap(({ routes }) => routes.map(({ name }) => name));
  const listRequests = () => cluster.requests.filter((one) => one.includes('services'));
  const changed = (count: number) =>
    until(`${count} changes`, () => watcher.onChange.mock.calls.length >= count);

  for (const name of ['a', 'b', 'c']) cluster.put('services', name, listeningOn(80));
  expect(await read()).toEqual(['shop/a:80', 'shop/b:80', 'shop/c:80']);
  expect((await source.read(false)).unserved).toContain('HTTPRoute');

  cluster.put('services', 'd', listeningOn(80));
  cluster.put('services', 'a', listeningOn(81));
  cluster.delete('services', 'b');
  await changed(3);
  expect(await read()).toEqual(['shop/a:81', 'shop/c:80', 'shop/d:80']);

  // Only the bookmark tells the watch of Services about the version of this Monitor.
  cluster.put('monitors', 'web', { spec: {} });
  await changed(4);
  cluster.endWatches();
  cluster.delete('services', 'c');
  await changed(5);
  expect(await read()).toEqual(['shop/a:81', 'shop/d:80']);
  expect(listRequests()).toEqual([
    'list services',
    'watch services from 3',
    'watch services from 7',
  ]);

  cluster.endWatches();
  cluster.delete('services', 'd');
  cluster.compact();
  await expect
    .poll(() => watcher.onTrouble.mock.calls.flat())
    .toContain('the watch of /api/v1/services has expired; listing again');
  expect(watcher.onChange.mock.calls.length).toBeGreaterThan(5);
  expect(await read()).toEqual(['shop/a:81']);
  await expect
    .poll(() => listRequests().slice(3))
    .toEqual(['watch services from 8', 'list services', 'watch services from 9']);
});

test('a Monitor gets its verdict and its problems, and nothing is written twice', async () => {
  const cluster = new KubeApi();
  const source = await openKubernetes(await cluster.start(), {});
  cluster.put('monitors', 'web', { spec: {} });
  /** Reports in two passes, and returns the status. */
  async function report(outcome: Omit<Outcome, 'object'>) {
    for (let pass = 0; pass < 2; pass += 1) {
      const { objects } = await source.read(true);
      expect(await source.report!(objects.map((object) => ({ object, ...outcome })))).toEqual([]);
    }
    return cluster.objects.monitors.get('web')?.status;
  }
  const monitorOf = (state: string, openIncident: string | null) =>
    ({
      id: 'shop-web',
      labels: {},
      enabled: true,
      shown: { state },
      openIncident,
    }) as MonitorResource;

  expect(await report({ problems: ['no such region'], monitors: [] })).toMatchObject({
    verdict: 'unknown',
    conditions: [{ type: 'Applied', status: 'False', message: 'no such region' }],
  });
  expect(await report({ problems: [], monitors: [monitorOf('down', 'one')] })).toMatchObject({
    id: 'shop-web',
    verdict: 'down',
    incident: 'one',
    conditions: [{ type: 'Applied', status: 'True', observedGeneration: 1 }],
  });
  const recovered = await report({ problems: [], monitors: [monitorOf('up', null)] });
  expect(recovered).toMatchObject({ verdict: 'up' });
  expect(recovered).not.toHaveProperty('incident');
  // The server cannot be asked.
  expect(await report({ problems: [], monitors: null })).toMatchObject({ verdict: 'unknown' });

  expect(cluster.requests.filter((one) => one === 'patch web')).toHaveLength(4);
  expect(cluster.events).toMatchObject([
    {
      type: 'Warning',
      message: 'no such region',
      involvedObject: { kind: 'Monitor', name: 'web' },
    },
  ]);
});
