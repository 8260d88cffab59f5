/** Values that the chart refuses. */
// @module-tag scenario
import { beforeEach, expect, test } from 'vitest';
import { CHART, helm, runHelm } from './support/chart.ts';

beforeEach(({ skip }) => {
  if ('missing' in helm) skip(helm.missing);
});

// Older and newer versions of helm word a violated schema differently.
test.each([
  ['a value that there is not', ['coordinator.replica=3'], /replica( is|') not allowed/],
  [
    'a secret among settings',
    ['coordinator.settings.DATABASE_URL=x'],
    /settings|invalid propertyName 'DATABASE_URL'/,
  ],
  [
    'a region without its group',
    ['agents.regions[0].name=eu'],
    /group is required|missing property 'group'/,
  ],
  ['a password in a URL', ['coordinator.natsUrl=nats://me:secret@nats:4222'], 'natsUrl'],
  [
    'agents that have nowhere to join',
    ['coordinator.enabled=false', 'agents.regions[0].name=eu', 'agents.regions[0].group=x'],
    'agents.apiUrl',
  ],
  ['two authorities', ['ca.secret=a', 'ca.configMap=b'], 'not both'],
  [
    'a name that StatefulSets cannot have',
    [`agents.regions[0].name=${'r'.repeat(50)}`, 'agents.regions[0].group=x'],
    'too long',
  ],
])('rejects %s with a reason', (_name, values, why) => {
  const { status, stderr } = runHelm('template', 'tm', CHART, '--set', values.join(','));
  expect([status, stderr]).toEqual([1, expect.stringMatching(why)]);
});
