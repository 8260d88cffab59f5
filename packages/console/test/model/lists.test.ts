import { expect, test } from 'vitest';
import { listOf, listText } from '../../src/model/selector.ts';

test('a name with a comma stays one item when another is typed after it', () => {
  const items = ['Shop, EU', '"Old" shop', '24" screens'];
  expect(listOf(`${listText(items)}, Billing,`)).toEqual([...items, 'Billing']);
});
