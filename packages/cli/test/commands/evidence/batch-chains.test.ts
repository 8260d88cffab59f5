import type { Batch } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { BatchChains } from '../../../src/commands/evidence/log/audit/batch-chains.ts';
import { Findings } from '../../../src/commands/evidence/log/audit/report.ts';

const atMinute = (minute: number) => new Date(Date.UTC(2026, 0, 1, 0, minute)).toISOString();

/** Batch n is sealed in minute n. Batch 1 is in the backup, and the others follow a gap that ends in minute 10. */
function audit(afterGap: readonly number[]) {
  const findings = new Findings();
  const chains = new BatchChains(findings);
  const add = (index: number, seq: number) => {
    const prev = seq === 1 ? null : `${seq - 1}`;
    chains.add(index, `${seq}`, 'key', {
      agent: 'eu',
      seq,
      prev,
      sealedAt: atMinute(seq),
    } as Batch);
  };
  add(0, 1);
  const [kept, lost] = [1, 9].map((size) => ({ size, root: '' }));
  chains.noteGap(1, {
    kept: kept!,
    lost: lost!,
    from: atMinute(1),
    until: atMinute(10),
    records: [],
  });
  for (const [at, seq] of afterGap.entries()) add(at + 2, seq);
  chains.finish();
  return findings.list()[0];
}

test('batches that are sent again after a gap may have lost ones between them', () => {
  expect(audit([4, 7, 11])).toMatchObject({ ok: true, detail: expect.stringContaining('7 more') });
});

test('a gap does not excuse a batch from after its end', () => {
  expect(audit([4, 11, 13])).toMatchObject({
    ok: false,
    detail: 'batch 12 of eu missing, and batch 13 is there',
  });
});
