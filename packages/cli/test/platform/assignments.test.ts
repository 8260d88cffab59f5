import { MonitorInput } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { readAssignments } from '../../src/platform/verbs/assignments.ts';
import { listDifferences, toMergePatch, withAssigned } from '../../src/platform/verbs/changes.ts';

const STORED = {
  group: 'shop',
  labels: { a: '1' },
  alerts: [{ notify: 'a', after: '5m' }, { notify: 'b' }],
};
const patchOf = (words: string[]) =>
  toMergePatch(listDifferences(STORED, withAssigned(STORED, readAssignments(words, MonitorInput))));

test.each<[string[], object]>([
  [['name=007', 'port=80', 'enabled=false'], { name: '007', port: 80, enabled: false }],
  [['name=[EU] a=b, c: #d'], { name: '[EU] a=b, c: #d' }],
  [['http.body={"a": 1}'], { http: { body: '{"a": 1}' } }],
  [['regions=eu, us', 'regions=ap'], { regions: ['eu', 'us', 'ap'] }],
  [['assertions=status in [200, 204]'], { assertions: ['status in [200, 204]'] }],
  [['labels.app.kubernetes.io/name=true'], { labels: { 'app.kubernetes.io/name': 'true' } }],
  [['labels={b: 2}'], { labels: { a: null, b: '2' } }],
  [['group=', 'http.method=', 'labels.a=1'], { group: null }],
  [['alerts[0].notify=c'], { alerts: [{ notify: 'c', after: '5m' }, { notify: 'b' }] }],
  [['alerts.0=', 'alerts.1.after=1m'], { alerts: [{ notify: 'b', after: '1m' }] }],
])('%j', (words, patch) => expect(patchOf(words)).toEqual(patch));

test.each([
  [['https://a.example/?key=horse'], 'field 1 is not written as FIELD=VALUE'],
  [['name=a', 'name=horse'], 'name is given twice'],
  [['alerts.notify=horse'], 'did you mean alerts.0.notify?'],
  [['alerts.5.notify=horse'], 'the next new item is alerts.2'],
  [['constructor.name=horse'], 'there is no field constructor'],
  [['labels={a: horse'], 'labels is not valid YAML'],
])('%j is refused, without its value', (words, message) => {
  expect(() => patchOf(words)).toThrow(message);
  expect(() => patchOf(words)).not.toThrow('horse');
});
