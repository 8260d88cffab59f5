/** What the on-call forms write, and what they say before a change. */
import { valueWords, newIdOf, type Channel, type RoutingInput } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { caveatsOf } from '../../src/recipients/consequences.ts';
import { fixSkipping, NEXT, withRotation } from '../../src/on-call/routing-rule.ts';
import { isUnrouted, withAllChannels } from '../../src/alerts/default-rule.ts';

const RULE = { isOn: true, to: NEXT, minutes: '10' };

test('a new rotation keeps all channels, also later ones', () => {
  expect(withRotation({}, 'rotation:a', RULE)).toEqual({
    notify: ['channels:all', 'rotation:a'],
    escalate: [{ after: '10m', notify: ['rotation:a/next'] }],
  });
  expect(withRotation({ notify: ['ops'] }, 'rotation:a', RULE).notify).toEqual([
    'ops',
    'rotation:a',
  ]);
});

test('a list of every channel beside a rotation becomes all channels, and a choice stays', () => {
  const hook = (id: string) => ({ id, type: 'webhook', url: 'https://hook.test/' }) as Channel;
  const [ops, late] = [hook('ops'), hook('late')];
  const spec = { notify: ['ops', 'rotation:a'] };
  const all = { notify: ['channels:all', 'rotation:a'] };
  expect(withAllChannels(spec, [ops])).toEqual(all);
  expect(withAllChannels(spec, [ops, late])).toBeNull();
  expect(withAllChannels({ notify: ['ops'] }, [ops])).toBeNull();
  expect([spec, all, {}].map((one) => isUnrouted(late, one))).toEqual([true, false, false]);
  expect(isUnrouted(ops, spec)).toBe(false);
});

test('people who could not handle an alert are named', () => {
  const of = (...roles: Parameters<typeof caveatsOf>[0]['roles']) =>
    caveatsOf({ name: 'Ada', state: 'active', roles }).join();
  expect(of({ role: 'responder' }, { role: 'admin', team: 'pay' })).toBe('');
  expect(of({ role: 'editor', team: 'pay' })).toBe('Ada gets only the alerts of pay.');
  expect(of({ role: 'viewer' }, { role: 'admin', team: 'pay' })).toContain('acknowledge only');
  expect(caveatsOf({ name: 'Vi', state: 'invited', roles: [{ role: 'viewer' }] })).toEqual([
    'Vi has not accepted the invitation, and cannot acknowledge as a viewer.',
  ]);
});

test('an accent does not split a new id', () => {
  expect(['Rückzahlungen', 'Straße', 'Équipe été'].map(newIdOf)).toEqual([
    'ruckzahlungen',
    'strasse',
    'equipe-ete',
  ]);
  expect(newIdOf('й')).not.toBe(newIdOf('и'));
});

test('the history names rotations and people, and keeps the id of one that is gone', () => {
  const names = new Map([['rotation:primary', 'Primary (on call)']]);
  expect(valueWords([{ notify: 'rotation:primary' }, { notify: 'rotation:old' }], names)).toBe(
    'notify: Primary (on call); notify: rotation:old',
  );
});

test('a rule that inherits only the later steps of a rotation is named, and gets the rotation', () => {
  const match = { groups: ['Bakery'] };
  const others: RoutingInput[] = [
    { match, notify: ['chat'], escalate: [] },
    { severity: ['warning'], notify: ['chat'] },
    { match, remindEvery: '1h' },
  ];
  const routes = [{ match, notify: ['bakery-chat'] }, ...others];
  const spec = withRotation({ notify: ['ops'], routes }, 'rotation:r', RULE);
  const { skipping, fixed } = fixSkipping(spec, 'rotation:r');
  expect(skipping.map(({ pointer }) => pointer)).toEqual(['/routes/0']);
  expect(fixed.routes).toEqual([{ match, notify: ['bakery-chat', 'rotation:r'] }, ...others]);
});
