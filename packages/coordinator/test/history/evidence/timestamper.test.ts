/** When the log is time-stamped, by a real authority over HTTP. */
import { digestOf, signCheckpoint } from '@trustmonitor/evidence';
import { generateSigner } from '@trustmonitor/evidence/node';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import {
  Authority,
  hasOpenssl,
  NEEDS_OPENSSL,
} from '../../../../evidence/test/fixture/authority.ts';
import { Timestamper } from '../../../src/history/evidence/timestamps/timestamper.ts';
import { selectTimestampsOver } from '../../../src/history/evidence/timestamps/timestamps-table.ts';
import { findEvidenceNotices } from '../../../src/notifying/self-monitoring/notices/slow-notices.ts';
import { insertCheckpoint } from '../../../src/platform/store/checkpoints.ts';
import type { LogKind } from '../../../src/platform/store/log.ts';
import { testStore } from '../../support/database.ts';
import { insertLogEntries } from '../../support/rows.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const { database } = await testStore();
const signer = generateSigner();
let size = 0;

async function grow(kind: LogKind): Promise<void> {
  const body = Uint8Array.of(size);
  await insertLogEntries(database, [{ index: size++, kind, digest: digestOf(body), body }]);
  const head = { origin: 'test/log', size, root: new Uint8Array(32) };
  await insertCheckpoint(database, { ...head, note: signCheckpoint(head, signer) });
}

test(
  'each authority stamps hourly and after each record; an invalid token is never stored',
  { tags: 'scenario' },
  async ({ skip }) => {
    skip(!hasOpenssl, NEEDS_OPENSSL);
    const authority = new Authority();
    onTestFinished(() => authority.close());
    const url = await authority.listen();
    let nowMs = Date.UTC(2026, 0, 1);
    const parts = {
      calm: new Calm(),
      database,
      clock: () => nowMs,
      log: pino({ level: 'silent' }),
    };
    const [first, second] = [new Timestamper(url, parts), new Timestamper(`${url}/2`, parts)];
    let old: Buffer = Buffer.of();
    authority.alter = (answer) => (old = answer);

    expect(await first.stampIfDue()).toBe(false);
    await grow('keyring');
    expect(await first.stampIfDue()).toBe(true);
    await grow('batch');
    nowMs += 3_599_999;
    expect(await first.stampIfDue()).toBe(false);
    nowMs += 1;
    expect(await first.stampIfDue()).toBe(true);

    await grow('record');
    for (const [answer, why] of [
      [old, 'another checkpoint'],
      [Buffer.from('<html>'), 'not an RFC 3161'],
      [Buffer.alloc(100_000), 'over 32768 bytes'],
    ] as const) {
      authority.alter = () => answer;
      await expect(first.stampIfDue()).rejects.toThrow(why);
    }
    expect(await selectTimestampsOver(database, 2)).toEqual([]);
    const troubles = (urls = [url]) => findEvidenceNotices(database, urls);
    for (let failures = 3; failures < 15; failures++) {
      expect(await troubles()).toEqual([]);
      await expect(first.stampIfDue()).rejects.toThrow('over 32768 bytes');
    }
    expect(await troubles()).toMatchObject([
      {
        topic: 'timestamp.failing',
        subject: new URL(url).host,
        detail: expect.stringContaining('over 32768 bytes'),
      },
    ]);
    expect(await troubles([`${url}/2`])).toEqual([]);
    authority.alter = (answer) => answer;
    expect([await first.stampIfDue(), await first.stampIfDue(), await second.stampIfDue()]).toEqual(
      [true, false, true],
    );
    expect(await selectTimestampsOver(database, 1)).toMatchObject([{ size: 2 }, { size: 3 }]);
    expect(await troubles()).toEqual([]);
  },
);
