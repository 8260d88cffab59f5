/** `discover docker` as a process, between a Docker socket and a real network. */
// @module-tag scenario
// @module-tag soak
import type { MonitorResource } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { monitorsOf, startDiscoverer } from '../support/discoverer.ts';
import { DockerDaemon } from '../support/docker-daemon.ts';
import { sharedNetwork } from '../support/shared.ts';
import { startTarget } from '../support/target.ts';

const { api } = await sharedNetwork();
const ANY = { 'if-match': '*' };

async function setUp(owner: string) {
  const [daemon, target] = [await DockerDaemon.start(), await startTarget()];
  const monitors = () => monitorsOf(api, owner);
  onTestFinished(async () => {
    for (const id of Object.keys(await monitors())) await api.call('DELETE', `/v1/monitors/${id}`);
    await target.close();
  });
  const labels = (more: Record<string, string> = {}) => ({
    'trustmonitor.url': target.url,
    'trustmonitor.interval': '1h',
    ...more,
  });
  return { daemon, monitors, labels, ids: async () => Object.keys(await monitors()) };
}

test('follows events, isolates what is refused, and leaves alone what people did', async () => {
  const owner = 'docker/web-1-7f3a9c21';
  const { daemon, monitors, labels, ids } = await setUp(owner);
  const manual = { url: labels()['trustmonitor.url'], enabled: false };
  await api.call('PUT', '/v1/monitors/dd-manual', manual);
  await api.call('POST', '/v1/apply', { owner, monitors: [{ ...manual, id: 'dd-filed' }] });
  await api.call('POST', '/v1/apply', { owner: 'dd', monitors: [{ ...manual, id: 'dd-theirs' }] });
  for (const name of ['dd-web', 'dd-manual', 'dd-filed', 'dd-theirs']) daemon.run(name, labels());
  daemon.run('dd-mars', labels({ 'trustmonitor.regions': 'mars' }));
  // With this interval, only events cause passes.
  const discoverer = await startDiscoverer(api, daemon.env, ['docker', '--interval', '1d']);
  await discoverer.said(`following, as the owner ${owner}`);
  expect(await ids()).toEqual(['dd-filed', 'dd-web']);
  expect(discoverer.log).toContain('container dd-mars: trustmonitor.regions: no enrolled region');
  expect(discoverer.log).toContain('container dd-theirs: trustmonitor.id: belongs to the owner');
  expect(discoverer.log).toContain('the monitor dd-manual exists and was not discovered');
  expect(discoverer.log).toContain('the monitor dd-filed exists and was not discovered');
  expect(await api.monitor('dd-manual')).toMatchObject({ owner: null, revision: 1 });

  daemon.run('dd-web', labels({ 'trustmonitor.interval': 'often' }));
  await discoverer.said('container dd-web: trustmonitor.interval');
  expect((await monitors())['dd-web']).toMatchObject({ revision: 1, intervalMs: 3_600_000 });

  await api.call('PATCH', '/v1/monitors/dd-web', { enabled: false }, ANY);
  daemon.run('dd-web', labels({ 'trustmonitor.interval': '2h' }));
  await discoverer.said('updated dd-web');
  expect((await monitors())['dd-web']).toMatchObject({ enabled: false, intervalMs: 7_200_000 });

  daemon.remove('dd-web');
  daemon.remove('dd-filed');
  await discoverer.said('dd-web is missing');
  expect((await monitors())['dd-web']?.labels).toHaveProperty('discovery-missing');
  expect((await monitors())['dd-filed']?.revision).toBe(1);
  daemon.run('dd-web', labels());
  await expect
    .poll(async () => (await monitors())['dd-web']?.labels)
    .toEqual({ 'discovered-from': 'container dd-web' });

  // A service that is retired on purpose is not checked any more, until that is undone.
  daemon.run('dd-retired', labels());
  await discoverer.said('created dd-retired');
  daemon.run('dd-retired', labels({ 'trustmonitor.discover': 'false' }));
  await discoverer.said('paused dd-retired');
  expect((await monitors())['dd-retired']?.enabled).toBe(false);
  daemon.run('dd-retired', labels());
  await expect.poll(async () => (await monitors())['dd-retired']?.enabled).toBe(true);
  expect(discoverer.log.match(/dd-mars/g)).toHaveLength(1);
  expect(await discoverer.end('SIGTERM')).toBe(0);
});

test('removes a monitor after the grace time, across restarts, and not while it is down or Docker is away', async () => {
  const owner = 'docker/grace';
  const { daemon, monitors, labels, ids } = await setUp(owner);
  const crashing = await startTarget();
  onTestFinished(() => crashing.close());
  const quick = {
    'trustmonitor.interval': '1s',
    'trustmonitor.confirm': '{ rounds: 1, after: 0s }',
  };
  daemon.run('dg-moved', labels(quick));
  daemon.run('dg-crashed', labels({ ...quick, 'trustmonitor.url': crashing.url }));
  daemon.run('dg-stopped', labels(), 'exited');
  const start = (grace: string) =>
    startDiscoverer(api, daemon.env, [
      'docker',
      '--owner',
      owner,
      '--interval=1s',
      `--grace=${grace}`,
    ]);
  const first = await start('1h');
  await first.said('following');

  await daemon.stop();
  await first.said('monitors stay as they are');
  crashing.fail('all');
  daemon.remove('dg-moved');
  daemon.remove('dg-crashed');
  await expect.poll(async () => (await monitors())['dg-crashed']?.openIncident).toBeTruthy();
  expect(Object.values(await monitors()).map(({ revision }) => revision)).toEqual([1, 1, 1]);

  await daemon.listen();
  await first.said('dg-crashed is missing from container dg-crashed, and stays: it is not up');
  await first.said('dg-moved is missing from container dg-moved, and stays: the grace time');
  await first.end('SIGKILL');
  const missingMs = async (id: string) => {
    const { lastRoundAt, updatedAt } = await api.monitor(id);
    return Date.parse(lastRoundAt ?? updatedAt) - Date.parse(updatedAt);
  };
  await expect.poll(() => missingMs('dg-moved')).toBeGreaterThan(2_000);
  await expect.poll(() => missingMs('dg-crashed')).toBeGreaterThan(2_000);

  // The first pass removes it: the restart has not started its grace time again.
  const second = await start('2s');
  await second.said('following');
  expect(second.log).toMatch(/removed dg-moved.*following/s);
  expect(await ids()).toEqual(['dg-crashed', 'dg-stopped']);
  expect((await monitors())['dg-crashed']?.openIncident).toBeTruthy();

  crashing.fail([]);
  await second.said('removed dg-crashed');
  expect(await ids()).toEqual(['dg-stopped']);
});

test('behind a socket proxy without /info and /events, asks for an owner and polls', async () => {
  const { daemon, labels } = await setUp('docker/proxied');
  daemon.denied = ['/info', '/events'];
  await (await startDiscoverer(api, daemon.env, ['docker'])).said('give --owner');
  const args = ['docker', '--owner=docker/proxied', '--interval=1s'];
  const discoverer = await startDiscoverer(api, daemon.env, args);
  await discoverer.said('following');
  daemon.run('dp-web', labels());
  await discoverer.said('created dp-web');
  expect(discoverer.log.match(/refuses its events/g)).toHaveLength(1);
});

test('reports to a heartbeat monitor of its own, which keeps its edits', async () => {
  const owner = 'docker/beating';
  const { daemon } = await setUp(owner);
  const listed = async () =>
    (await api.call<{ data: MonitorResource[] }>('GET', `/v1/monitors?owner=${owner}`)).body.data;
  async function runOnce(...flags: string[]) {
    const discoverer = await startDiscoverer(api, daemon.env, [
      'docker',
      '--owner',
      owner,
      ...flags,
    ]);
    await discoverer.said('following, as the owner');
    await discoverer.end('SIGTERM');
    return listed();
  }
  expect(await runOnce('--no-heartbeat')).toEqual([]);
  const [created] = await runOnce();
  const path = `/v1/monitors/${created?.id}`;
  onTestFinished(async () => {
    await api.call('DELETE', path);
  });
  expect(created).toMatchObject({
    name: `Discovery of ${owner}`,
    check: { heartbeat: { periodMs: 60_000, graceMs: 600_000 } },
  });
  await api.call('PATCH', path, { labels: { team: 'ops' } }, ANY);
  expect(await runOnce('--interval', '1h')).toMatchObject([
    { labels: { team: 'ops' }, check: { heartbeat: { periodMs: 3_600_000 } } },
  ]);
  const { body } = await api.call('GET', `${path}/pings`);
  expect(body).toMatchObject({ data: [{ kind: 'ok' }, { kind: 'ok' }] });
});
