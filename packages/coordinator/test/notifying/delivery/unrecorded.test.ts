import { expect, test, vi } from 'vitest';
import type { ClaimedRow } from '../../../src/recipients/channels/outbox-table.ts';
import { UnrecordedDeliveries } from '../../../src/notifying/delivery/unrecorded.ts';

test('a message is not sent again if its record overtakes a claim of it', async () => {
  const row = { id: 'text' } as ClaimedRow;
  const write = vi.fn<() => Promise<void>>().mockResolvedValue();
  write.mockRejectedValueOnce(new Error('timed out'));
  const unrecorded = new UnrecordedDeliveries(write);
  await expect(unrecorded.record(row, { ok: true })).rejects.toThrow('timed out');

  const recordIfSent = unrecorded.beforeClaim();
  await unrecorded.retry();
  await expect(recordIfSent(row)).resolves.toBeUndefined();
  expect(recordIfSent({ id: 'other' } as ClaimedRow)).toBeNull();
  expect(unrecorded.beforeClaim()(row)).toBeNull();
});
