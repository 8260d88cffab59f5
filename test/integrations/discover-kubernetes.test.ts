/** `discover kubernetes` with the chart's rights, between a real kube-apiserver and a real network. */
// @module-tag scenario
// @module-tag soak
import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { makeCertificate } from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { helm, render } from '../deploy/support/chart.ts';
import { monitorsOf, startDiscoverer } from '../support/discoverer.ts';
import { KubeCluster, pathOf, type Manifest } from '../support/kube-cluster.ts';
import { CLI } from '../support/program.ts';
import { sharedNetwork } from '../support/shared.ts';
import { startTarget } from '../support/target.ts';

const owner = 'kubernetes/test';
const isSkipped =
  because('helm is not installed', 'missing' in helm) ||
  because(
    'kube-apiserver is not installed',
    spawnSync('kube-apiserver', ['--version']).status !== 0,
  );
const network = isSkipped ? null : await sharedNetwork();

function manifest(
  type: string,
  name: string,
  spec: object,
  own: Record<string, string> = {},
): Manifest {
  const [apiVersion = '', kind = ''] = type.split(' ');
  const named = Object.entries(own).map(([key, text]) => [`trustmonitor/${key}`, text]);
  return { apiVersion, kind, metadata: { name, annotations: Object.fromEntries(named) }, spec };
}

/** Its monitor checks `url` if annotated so: no test may reach the host of a rule. */
const ingress = (name: string, own?: Record<string, string>) =>
  manifest('networking.k8s.io/v1 Ingress', name, { rules: [{ host: `${name}.example.com` }] }, own);
const monitor = (name: string, spec: object) =>
  manifest('discovery.trustmonitor/v1 Monitor', name, spec);

function gatewayCrd(kind: string): Manifest {
  const [group, plural] = ['gateway.networking.k8s.io', `${kind.toLowerCase()}s`];
  const schema = {
    openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
  };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const annotations = { 'api-approved.kubernetes.io': 'unapproved, for a test' };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}`, annotations },
    spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
  };
}

/** Installs the whole chart, and returns the environment of its discoverer's account. */
async function installChart(cluster: KubeCluster) {
  const values = `discovery.enabled=true,discovery.owner=${owner}`;
  await cluster.apply(...(render('--namespace=default', '--set', values) as unknown as Manifest[]));
  const path = '/api/v1/namespaces/default/serviceaccounts/tm-trustmonitor-discovery/token';
  const { status } = await cluster.call<{ status: { token: string } }>('POST', path, { spec: {} });
  return cluster.envOf({ token: status.token });
}

const readStatus = async (cluster: KubeCluster, one: Manifest) =>
  (await cluster.call<Manifest>('GET', pathOf(one))).status;

async function listEvents(cluster: KubeCluster, name: string): Promise<unknown[]> {
  const path = `/api/v1/events?fieldSelector=involvedObject.name=${name}`;
  return (await cluster.call<{ items: unknown[] }>('GET', path)).items;
}

/** With a plugin for credentials, as hosted clusters have. */
async function printedUrls(cluster: KubeCluster, ...args: string[]): Promise<string[]> {
  const credential = JSON.stringify({ status: { token: cluster.adminToken } });
  const exec = { command: process.execPath, args: ['-p', JSON.stringify(credential)] };
  const command = [CLI, 'discover', 'kubernetes', '--print', ...args];
  const env = await cluster.envOf({ exec });
  const { stdout } = await promisify(execFile)(process.execPath, command, { env });
  return (parse(stdout) as { monitors: { url: string }[] }).monitors.map(({ url }) => url);
}

test.skipIf(isSkipped)(
  'the chart’s rights suffice to follow objects and to report on them',
  async () => {
    const { api } = network!;
    const cluster = await KubeCluster.start();
    const target = await startTarget();
    onTestFinished(async () => {
      for (const id of Object.keys(await monitorsOf(api, owner)))
        await api.call('DELETE', `/v1/monitors/${id}`);
      await target.close();
    });
    const args = ['kubernetes', `--owner=${owner}`, '--interval=2s'];
    const discoverer = await startDiscoverer(api, await installChart(cluster), args);
    await discoverer.said('following');
    const spec = { url: target.url, interval: '1h' };
    const shop = monitor('shop', spec);
    await cluster.apply(shop, ingress('web', spec), ingress('typo', { ...spec, intervall: '1m' }));
    await discoverer.said('created default-web');
    await expect
      .poll(() => readStatus(cluster, shop))
      .toMatchObject({ id: 'default-shop', verdict: 'up' });
    await expect.poll(() => listEvents(cluster, 'typo')).toMatchObject([{ type: 'Warning' }]);
    expect(await discoverer.end('SIGTERM')).toBe(0);
  },
);

test.skipIf(isSkipped)(
  'a Monitor has a schema, and follows the Secret that it refers to',
  async () => {
    const { api } = network!;
    const cluster = await KubeCluster.start();
    const env = await installChart(cluster);
    const seen = new Set<string | undefined>();
    const target = createServer((request, response) => {
      seen.add(request.headers.authorization);
      response.end();
    }).listen(0, '127.0.0.1');
    await once(target, 'listening');
    onTestFinished(async () => {
      for (const id of Object.keys(await monitorsOf(api, owner)))
        await api.call('DELETE', `/v1/monitors/${id}`);
      target.close();
    });
    const url = `http://127.0.0.1:${(target.address() as AddressInfo).port}/`;
    const withSecret = (name: string, key: string) => ({
      url,
      interval: '2s',
      http: { auth: { bearer: { secretKeyRef: { name, key } } } },
    });
    const putSecret = (name: string, token: string) =>
      cluster.apply({
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name },
        stringData: { token },
      });
    await putSecret('trustmonitor-credentials', 'first-value');
    await putSecret('database', 'not-for-monitors');
    const [foreign, keyless] = [
      monitor('foreign', withSecret('database', 'token')),
      monitor('keyless', withSecret('trustmonitor-credentials', 'none')),
    ];
    await cluster.apply(
      monitor('login', withSecret('trustmonitor-credentials', 'token')),
      foreign,
      keyless,
    );

    // As `kubectl apply` asks.
    const path =
      '/apis/discovery.trustmonitor/v1/namespaces/default/monitors?fieldValidation=Strict&dryRun=All';
    const create = (spec: object) => cluster.call('POST', path, monitor('tried', { url, ...spec }));
    await create({
      interval: 30,
      quorum: 'all',
      assertions: ['status == 200'],
      labels: { a: 'b' },
    });
    await expect(create({ intervall: '1m' })).rejects.toThrow(/unknown field \W+spec.intervall/);
    await expect(create({ http: { metod: 'GET' } })).rejects.toThrow('spec.http.metod');
    await expect(create({ type: 'htp' })).rejects.toThrow('Unsupported value');

    const discoverer = await startDiscoverer(api, env, [
      'kubernetes',
      `--owner=${owner}`,
      '--interval=2s',
    ]);
    await expect.poll(() => seen).toContain('Bearer first-value');
    await putSecret('trustmonitor-credentials', 'second-value');
    await expect.poll(() => seen).toContain('Bearer second-value');
    expect(JSON.stringify(await readStatus(cluster, foreign))).toContain('may refer only to');
    expect(JSON.stringify(await readStatus(cluster, keyless))).toContain('has no value for none');
    expect(Object.keys(await monitorsOf(api, owner))).toEqual(['default-login']);
    expect(JSON.stringify([await monitorsOf(api, owner), discoverer.log])).not.toContain('-value');
    expect(await discoverer.end('SIGTERM')).toBe(0);
  },
);

test.skipIf(isSkipped)(
  'follows a cluster through restarts and expired watches',
  { tags: 'long', timeout: 900_000 },
  async () => {
    const { api } = network!;
    const cluster = await KubeCluster.start();
    const env = await installChart(cluster);
    const [steady, crashing] = [await startTarget(), await startTarget()];
    const monitors = () => monitorsOf(api, owner);
    const ids = async () => Object.keys(await monitors());
    onTestFinished(async () => {
      for (const id of await ids()) await api.call('DELETE', `/v1/monitors/${id}`);
      await Promise.all([steady.close(), crashing.close()]);
    });
    await cluster.apply(ingress('plain'));
    expect(await printedUrls(cluster, '--all')).toEqual(['http://plain.example.com/']);
    expect(await printedUrls(cluster, '--all', '--namespace=kube-system')).toEqual([]);

    const slow = { url: steady.url, interval: '1h' };
    const moved = ingress('moved', { url: steady.url, interval: '2s' });
    const crashed = monitor('crashed', { url: crashing.url, interval: '2s' });
    const wrong = monitor('wrong', { ...slow, regions: ['mars'] });
    const service = manifest('v1 Service', 'db', { ports: [{ port: 5432 }] }, { enabled: 'false' });
    await cluster.apply(
      moved,
      crashed,
      wrong,
      service,
      ingress('bad', { ...slow, intervall: '1m' }),
    );
    const start = (grace: string) =>
      startDiscoverer(api, env, [
        'kubernetes',
        `--owner=${owner}`,
        '--interval=2s',
        `--grace=${grace}`,
      ]);
    const first = await start('1h');
    await first.said('following');
    expect(await ids()).toEqual(['default-crashed', 'default-db-5432', 'default-moved']);

    // Problems and verdicts are on their objects.
    const status = (one: Manifest) => readStatus(cluster, one);
    expect(await status(wrong)).toMatchObject({
      verdict: 'unknown',
      conditions: [
        { status: 'False', message: expect.stringContaining('spec.regions: no enrolled') },
      ],
    });
    await expect
      .poll(() => status(crashed))
      .toMatchObject({ id: 'default-crashed', verdict: 'up' });
    crashing.fail('all');
    await expect
      .poll(() => status(crashed))
      .toMatchObject({ verdict: 'down', incident: expect.any(String) });
    expect(await listEvents(cluster, 'bad')).toMatchObject([
      {
        type: 'Warning',
        message: expect.stringContaining('trustmonitor/intervall: is not a known'),
      },
    ]);

    // A kind that is installed later is followed too.
    const route = manifest('gateway.networking.k8s.io/v1 HTTPRoute', 'route', {}, slow);
    await cluster.apply(gatewayCrd('Gateway'), gatewayCrd('HTTPRoute'), route);
    await first.said('created default-route');

    // While the server is away, nothing changes. It returns without the versions that were watched.
    const before = Object.values(await monitors()).map(({ id, revision }) => [id, revision]);
    await cluster.stopServer();
    await first.said('monitors stay as they are');
    await cluster.startServer();
    await first.said('following again');
    expect(Object.values(await monitors()).map(({ id, revision }) => [id, revision])).toEqual(
      before,
    );
    await cluster.apply(ingress('watched', slow));
    await first.said('created default-watched');
    first.signal('SIGSTOP');
    await cluster.apply(manifest('v1 Service', 'other', { ports: [{ port: 80 }] }));
    await cluster.stopServer();
    await cluster.startServer();
    await cluster.apply(ingress('late', slow));
    await cluster.call('DELETE', pathOf(moved));
    await cluster.call('DELETE', pathOf(crashed));
    first.signal('SIGCONT');
    await first.said('ingresses has expired');
    await first.said('created default-late');
    await first.said('default-moved is missing');
    await first.said(
      'default-crashed is missing from Monitor default/crashed, and stays: it is not up',
    );

    // The grace time goes on while no discoverer runs.
    await first.end('SIGKILL');
    for (const id of ['default-moved', 'default-crashed']) {
      const missingMs = async () => {
        const { lastRoundAt, updatedAt } = await api.monitor(id);
        return Date.parse(lastRoundAt ?? updatedAt) - Date.parse(updatedAt);
      };
      await expect.poll(missingMs).toBeGreaterThan(2_000);
    }
    const second = await start('2s');
    await second.said('following');
    expect(second.log).toMatch(/removed default-moved.*following/s);
    expect((await monitors())['default-crashed']?.openIncident).toBeTruthy();
    crashing.fail([]);
    await second.said('removed default-crashed');
    expect(await ids()).toEqual([
      'default-db-5432',
      'default-late',
      'default-route',
      'default-watched',
    ]);

    await cluster.apply(monitor('wrong', slow));
    await expect
      .poll(() => status(wrong))
      .toMatchObject({
        verdict: expect.stringMatching(/up|pending/),
        conditions: [{ status: 'True', observedGeneration: 2 }],
      });
    expect(await second.end('SIGTERM')).toBe(0);

    // Without the server's answer, a status does not keep its verdict.
    const commonName = 'system:serviceaccount:default:tm-trustmonitor-discovery';
    const { certificate, key } = makeCertificate({ commonName, issuer: cluster.authority });
    const certified = await cluster.envOf({
      'client-certificate-data': btoa(certificate),
      'client-key-data': btoa(key),
    });
    await (await startDiscoverer(api, certified, ['kubernetes'])).said('give --owner');
    const refused = await startDiscoverer(api, { ...certified, TM_TOKEN: 'wrong' }, [
      'kubernetes',
      `--owner=${owner}`,
    ]);
    await refused.said('auth.refused');
    expect(await status(wrong)).toMatchObject({ verdict: 'unknown' });
  },
);
