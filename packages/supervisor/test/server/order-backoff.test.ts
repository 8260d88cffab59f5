/** Failed orders of certificates stay within what Let's Encrypt forgives. */
import { expect, test } from 'vitest';
import { OrderBackoff } from '../../src/server/order-backoff.ts';

test('a name that fails is ordered hourly for a day and then daily, until it succeeds', () => {
  const backoff = new OrderBackoff();
  const countOrders = (hours: number, isFailing: boolean): number => {
    let orders = 0;
    for (let hour = 0; hour < hours; hour += 1) {
      const isOrdered = !backoff.listResting().includes('a.example');
      orders += Number(isOrdered);
      backoff.endHour(isOrdered && isFailing ? ['a.example'] : []);
    }
    return orders;
  };
  expect([countOrders(24, true), countOrders(24 * 100, true), countOrders(24, false)]).toEqual([
    24, 100, 24,
  ]);
});
