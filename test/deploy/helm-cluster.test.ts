/** Helm installs and upgrades the chart at a real kube-apiserver, which enforces Pod Security "restricted". */
// @module-tag scenario
// @module-tag soak
import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { expect, test } from 'vitest';
import { NOT_BUILT, releasedProgram } from '../released/program.ts';
import { KubeCluster } from '../support/kube-cluster.ts';
import { CHART, FULL, helm } from './support/chart.ts';

const isSkipped =
  because('helm is not installed', 'missing' in helm) ||
  because(
    'kube-apiserver is not installed',
    spawnSync('kube-apiserver', ['--version']).status !== 0,
  );

const set = (...values: string[]) => values.flatMap((value) => ['--set', value]);
/** Every kind of pod. The cluster has no Prometheus Operator. */
const EVERYTHING = set(
  'monitoring.serviceMonitor.enabled=false,monitoring.prometheusRule.enabled=false',
  'discovery.enabled=true,discovery.owner=kubernetes/test',
  'agents.regions[0].ephemeral.tokenSecret=token',
);

interface Workload {
  metadata: { name: string };
  spec: { template: { spec: { volumes: object[] } }; volumeClaimTemplates?: unknown };
}

async function startRestricted() {
  const cluster = await KubeCluster.start();
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  await cluster.apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'tm', labels } },
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace: 'tm' } },
  );
  const env = { ...process.env, ...(await cluster.envOf({ token: cluster.adminToken })) };
  const upgrade = async (chart: string, ...args: string[]) => {
    const command = ['upgrade', '--install', '--namespace=tm', 'tm', chart, ...args];
    return (await promisify(execFile)('helm', command, { env })).stdout;
  };
  return { cluster, upgrade };
}

/** Pod Security refuses only pods, and no controller runs to create them. */
async function admitPods(cluster: KubeCluster): Promise<string[]> {
  const admitted = [];
  for (const kind of ['deployments', 'statefulsets']) {
    const path = `/apis/apps/v1/namespaces/tm/${kind}`;
    const { items } = await cluster.call<{ items: Workload[] }>('GET', path);
    for (const { metadata, spec } of items) {
      const claim = { name: 'data', persistentVolumeClaim: { claimName: 'data' } };
      if (spec.volumeClaimTemplates !== undefined) spec.template.spec.volumes.push(claim);
      const pod = { metadata: { name: metadata.name }, spec: spec.template.spec };
      await cluster.call('POST', '/api/v1/namespaces/tm/pods?dryRun=All', pod);
      admitted.push(metadata.name.replace('tm-trustmonitor', 'tm'));
    }
  }
  return admitted;
}

test.skipIf(isSkipped)(
  'every pod is admitted, after an upgrade from the previous release',
  async ({ skip }) => {
    const released = join((releasedProgram() ?? skip(NOT_BUILT)).folder, 'deploy/kubernetes');
    const { cluster, upgrade } = await startRestricted();
    const values = `--values=${join(released, 'example-values.yaml')}`;
    await upgrade(join(released, 'trustmonitor'), values, ...EVERYTHING);
    await upgrade(CHART, '--reuse-values');
    const notes = await upgrade(CHART, ...FULL, ...EVERYTHING);
    expect(notes).toContain(
      'trustmonitor keys region allow eu-office --voting-group office --private',
    );
    expect(notes).toContain('trustmonitor keys vouch');
    expect(await admitPods(cluster)).toEqual([
      'tm',
      'tm-discovery',
      'tm-eu-west-ephemeral',
      'tm-eu-office',
      'tm-eu-west',
    ]);

    const unsafe = set('agents.securityContext.allowPrivilegeEscalation=true');
    await upgrade(CHART, '--reuse-values', ...unsafe);
    await expect(admitPods(cluster)).rejects.toThrow(/violates PodSecurity \W+restricted/);
  },
);

test.skipIf(isSkipped)('one install runs the image with everything in it', async () => {
  const { cluster, upgrade } = await startRestricted();
  const notes = await upgrade(CHART, ...set('standalone.enabled=true'));
  expect(notes).toContain('exec tm-trustmonitor-0 -- trustmonitor console');
  expect(await admitPods(cluster)).toEqual(['tm']);
  const path = '/apis/apps/v1/namespaces/tm/statefulsets/tm-trustmonitor';
  const pod = JSON.stringify((await cluster.call<Workload>('GET', path)).spec.template.spec);
  expect(pod).toMatch(/"image":"trustmonitor:[\d.]+-standalone"/);
  expect(pod).not.toMatch(/"secretName"|"command"|DATABASE_URL/);

  await upgrade(
    CHART,
    '--reuse-values',
    ...set('discovery.enabled=true,discovery.owner=kubernetes/test'),
  );
  expect(await admitPods(cluster)).toEqual(['tm-discovery', 'tm']);
});
