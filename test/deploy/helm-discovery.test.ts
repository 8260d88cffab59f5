/** The chart's discoverer, and its rights. */
// @module-tag scenario
// @module-tag soak
import { beforeEach, expect, test } from 'vitest';
import { KINDS } from '../../packages/cli/src/discovery/kubernetes/kinds.ts';
import { containersOf, helm, ofKind, render } from './support/chart.ts';

beforeEach(({ skip }) => {
  if ('missing' in helm) skip(helm.missing);
});

const ON = ['--set', 'discovery.enabled=true,discovery.owner=kubernetes/eu'];

test('may list and watch what it reads, and write only statuses and events', () => {
  const [role] = ofKind(render(...ON), 'ClusterRole');
  const { rules } = role as unknown as { rules: { resources: string[]; verbs: string[] }[] };
  const rights = rules.flatMap(({ resources, verbs }) =>
    resources.map((one) => `${one}: ${verbs.join()}`),
  );
  expect(rules.find(({ resources }) => resources.includes('secrets'))).toMatchObject({
    resourceNames: ['trustmonitor-credentials'],
  });
  const read = KINDS.map(({ plural }) => `${plural}: list,watch`);
  expect(rights.toSorted()).toEqual(
    [...read, 'events: create', 'monitors/status: patch', 'secrets: get'].toSorted(),
  );
});

test('with namespaces, has rights only in those', () => {
  const objects = render(
    ...ON,
    '--set',
    'discovery.namespaces={shop,blog},discovery.installCrd=false',
  );
  expect(objects.filter(({ kind }) => /^(?:Cluster|Custom)/.test(kind))).toEqual([]);
  expect(ofKind(objects, 'RoleBinding')).toMatchObject([
    { metadata: { namespace: 'shop' }, roleRef: { kind: 'Role' } },
    { metadata: { namespace: 'blog' }, roleRef: { kind: 'Role' } },
  ]);
  expect(containersOf(objects).find(({ name }) => name === 'discovery')).toMatchObject({
    args: [
      'kubernetes',
      '--owner=kubernetes/eu',
      '--grace=15m',
      '--namespace=shop',
      '--namespace=blog',
    ],
    securityContext: { readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } },
  });
});

test('needs an owner, and passes a policy that restricts the API', () => {
  expect(() => render('--set', 'discovery.enabled=true')).toThrow('discovery.owner');
  const restricted = render(...ON, '--set', 'networkPolicy.apiFrom[0].ipBlock.cidr=10.0.0.0/8');
  const policy = ofKind(restricted, 'NetworkPolicy').find(
    ({ metadata }) => metadata.name === 'tm-trustmonitor',
  );
  expect(policy?.spec.ingress[0]?.from?.at(-1)?.podSelector?.matchLabels).toMatchObject({
    'app.kubernetes.io/component': 'discovery',
  });
});
