/** A relayed vote is never taken for an agent's own observation. */
import { expect, it } from 'vitest';
import type { IncidentPredicate } from '@trustmonitor/protocol';
import { decodeUtf8 } from '@trustmonitor/evidence';
import { failedCheck, verifyAny } from '../fixture/failed.ts';
import { RELAYED_CASES, relayedFile } from '../fixture/relayed.ts';

it.each(RELAYED_CASES)('relayed votes $what: $refusedBy', ({ change, refusedBy }) => {
  const { bytes, root } = relayedFile(change);
  expect(failedCheck(bytes, root)).toBe(refusedBy);
});

it('a file with relayed votes is of format 5, and its grade names them', () => {
  const { bytes, root } = relayedFile((same: IncidentPredicate) => same);
  expect(decodeUtf8(bytes)).toContain('evidence.v5+json');
  expect(verifyAny(bytes, root).grade?.notes[0]).toBe(
    "Votes relayed from globalping are the operator's word: no agent signed them.",
  );
});
