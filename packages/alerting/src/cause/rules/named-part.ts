/** The response names the failing component: `{"db": "timeout"}`. */
import { partNamed } from '../parts.ts';
import { majorityRule } from '../rule.ts';
import { findingOf } from '../scene.ts';

export const blameNamedPart = majorityRule((scene, witness) => {
  const finding = findingOf(scene, witness, 'http_says');
  if (finding === null) return undefined;
  const { path = [], fields = [] } = finding.values;
  const named = fields.flatMap((field) => {
    const part = partNamed(field.slice(0, field.indexOf(': ')));
    return part === null ? [] : [{ part, field }];
  });
  const [first] = named;
  if (first === undefined) return null;
  const parts = new Set(named.map(({ part }) => part));
  const words = named.slice(0, 2).map(({ field }) => `\`${field}\``);
  return {
    key: parts.size === 1 ? first.part : 'several parts of the service',
    text: `${path.join()} says ${words.join(' and ')}`,
  };
}, true);
