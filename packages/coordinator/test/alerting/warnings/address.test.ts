/** When one address of a name warns, and when that ends. */
import { expect, test } from 'vitest';
import { emptyObservation } from '../../../../probes/src/observation.ts';
import { watch, type Answer } from '../../support/warning-rounds.ts';

const [A, B] = ['192.0.2.11', '192.0.2.12'];
const WARNING = `shop.example fails at ${B}`;

const upAt = (address: string, addresses = [A, B]): Answer => ({
  response: { ...emptyObservation(), address, addresses },
});
const values = {
  host: ['shop.example'],
  address: [B],
  offered: [A, B],
  failure: ['HTTP 502 Bad Gateway'],
  works: [A],
};
const FAILED_TRIAL: Answer = {
  ...upAt(A),
  warnings: [{ code: 'address_failed', detail: '' }],
  findings: [{ code: 'address_tried', detail: '', values }],
};

function warned() {
  const shop = watch('address');
  expect([shop.play(3, FAILED_TRIAL), shop.play(1, FAILED_TRIAL)]).toEqual([[], [WARNING]]);
  return shop;
}

test('it names both addresses, outlasts a restart and an outage, and ends with a success', () => {
  const shop = warned();
  expect(shop.reasons()).toEqual([`HTTP 502 Bad Gateway; ${A} works`]);
  expect(shop.play(30, upAt(A))).toEqual([]);
  shop.restart();
  const failure = { class: 'server_error', attribution: 'target', detail: '' } as const;
  expect(shop.play(2, { ...upAt(A), outcome: 'down', failure }, { verdict: 'down' })).toEqual([]);
  expect([...shop.play(30, upAt(A)), ...shop.play(1, FAILED_TRIAL)]).toEqual([]);
  expect(shop.play(1, upAt(B))).toEqual(['resolved']);
});

test('it ends when the address has left the DNS', () => {
  expect(warned().play(9, upAt(A, [A]))).toEqual(['resolved']);
});

test('the restart of one server raises none', () => {
  const shop = watch('address');
  const often = { everyMs: 5_000 };
  expect([...shop.play(6, FAILED_TRIAL, often), ...shop.play(30, upAt(A), often)]).toEqual([]);
});

test('an address that only one region has seen recover does not hide the next that fails', () => {
  const C = '192.0.2.13';
  const shop = warned();
  expect(shop.play(1, upAt(B))).toEqual(['resolved']);
  const next = { ...values, address: [C], offered: [A, B, C] };
  const failed = {
    ...FAILED_TRIAL,
    findings: [{ code: 'address_tried', detail: '', values: next }],
  };
  expect(shop.play(4, failed)).toEqual([`shop.example fails at ${C}`]);
});

test('failures by chance raise none', () => {
  const shop = watch('address');
  for (let i = 0; i < 10; i++)
    expect([...shop.play(2, FAILED_TRIAL), ...shop.play(3, upAt(B))]).toEqual([]);
});
