import {
  appendLeaves,
  digestOf,
  EMPTY_TREE,
  formatEntries,
  headOf,
  logLeafOf,
  signEnvelope,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { generateSigner } from '@trustmonitor/evidence/node';
import { BATCH_TYPE, PAYLOAD_TYPES, type Batch, type Envelope } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { BatchChains } from '../../src/audit/batch-chains.ts';
import { Documents } from '../../src/audit/documents.ts';
import { readLaterLeaves } from '../../src/audit/later-leaves.ts';
import { CompactRange, leafHash } from '../../src/audit/tree.ts';
import { parseLeaf } from '../../src/audit/leaf.ts';
import type { LogClient } from '../../../cli-base/src/api/log-client.ts';
import { Findings } from '../../src/audit/report.ts';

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

/** Batch 3 has overtaken batch 2, and the others follow. */
function overtake(...others: number[]) {
  const findings = new Findings();
  const chains = new BatchChains(findings);
  for (const [index, seq] of [1, 3, ...others].entries()) {
    const batch = {
      agent: 'eu',
      seq,
      prev: seq === 1 ? null : `${seq - 1}`,
      sealedAt: atMinute(seq),
    };
    chains.add(index, `${seq}`, 'key', batch as Batch);
  }
  return { chains, findings };
}

test('only a batch from just before the checkpoint may still be on its way', () => {
  expect(overtake(4).chains.listInFlight()).toEqual(['2']);
  expect(overtake(4, 5, 6).chains.listInFlight()).toEqual([]);
  expect(overtake(2).chains.listInFlight()).toEqual([]);
});

test.each([
  [4, true],
  [6, false],
])('a gap from minute %i excuses a batch that was overtaken in minute 3: %s', (minute, ok) => {
  const { chains, findings } = overtake();
  const [kept, lost] = [
    { size: 2, root: '' },
    { size: 9, root: '' },
  ];
  chains.noteGap(2, { kept, lost, from: atMinute(minute), until: atMinute(10), records: [] });
  chains.finish();
  expect(findings.list()[0]).toMatchObject({ ok });
});

test.each([
  { how: 'are logged', logged: [0, 3, 1, 2], ok: true },
  { how: 'are only served', logged: [0, 3, 2], ok: false },
  { how: 'are in tiles that nobody signed', logged: [0, 3, 2, 2], shown: [0, 3, 1, 2], ok: false },
  { how: 'are in a fork', logged: [3, 0, 1, 2], ok: false },
  { how: 'are altered', logged: [0, 3, 1, 2], altered: 2, ok: false },
])('later batches that $how close a hole: $ok', async ({ logged, shown = logged, altered, ok }) => {
  const signer = generateSigner();
  const { kid, publicKey } = signer;
  const served = new Map<string, Envelope>();
  const leaves = [1, 2, 3, 4].map((seq) => {
    const prev = [...served.keys()].at(-1) ?? null;
    const batch = {
      _type: BATCH_TYPE,
      agent: 'eu',
      network: 'acme',
      prev,
      root: '0'.repeat(64),
      sealedAt: atMinute(0),
      seen: null,
      seq,
      size: 1,
    };
    const payload = Buffer.from(JSON.stringify(batch));
    const envelope = signEnvelope(PAYLOAD_TYPES.batch, payload, signer);
    const other = Buffer.from(JSON.stringify({ ...batch, size: 2 })).toString('base64');
    served.set(digestOf(payload), seq !== altered ? envelope : { ...envelope, payload: other });
    return logLeafOf(envelope, [publicKey]);
  });
  const key = {
    kid,
    publicKey,
    role: 'agent-vote',
    region: 'eu',
    agent: 'eu',
    revokedAtLogSize: null,
  };
  const ring = { versions: [], find: () => key } as unknown as TrustedKeyRing;
  const client = { payload: (digest: string) => Promise.resolve(served.get(digest)) };
  const findings = new Findings();
  const documents = new Documents(client as unknown as LogClient, ring, findings);
  await documents.take([parseLeaf(0, leaves[0]!), parseLeaf(1, leaves[3]!)]);
  expect(findings.list()).toEqual([]);
  const range = new CompactRange();
  for (const at of [0, 3]) range.add(leafHash(leaves[at]!));
  const { tree } = appendLeaves(
    EMPTY_TREE,
    logged.map((at) => leafHash(leaves[at]!)),
  );
  const tile = () => Promise.resolve(formatEntries(shown.map((at) => leaves[at]!)));
  const later = { size: tree.size, root: headOf(tree) };
  await documents.takeLater(await readLaterLeaves(range, later, { tile }, findings));
  documents.finish();
  expect(findings.list().find(({ code }) => code === 'batch.chain')).toMatchObject({ ok });
});
