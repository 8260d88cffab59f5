/** Applies nightly windows as a monitors file would, at the time of `change`. */
import { randomBytes } from 'node:crypto';
import { expect } from 'vitest';
import { WINDOWS } from '../../src/history/maintenance/resource.ts';
import type { Change } from '../../src/history/maintenance/windows.ts';
import { Section, type Applying } from '../../src/platform/resources/index.ts';
import { SecretBox } from '../../src/platform/runtime/secret-box.ts';
import type { Queryable } from '../../src/platform/store/database.ts';
import { Reach } from '../../src/platform/teams/index.ts';

const NIGHTLY = { selector: {}, reason: 'x', cron: '0 3 * * *', duration: '1h', timezone: 'UTC' };
const ignore = () => undefined;

export async function applyWindows(
  tx: Queryable,
  { owner, ids, prune }: { owner: string; ids: readonly string[]; prune: boolean },
  change: Change,
): Promise<void> {
  const maintenance = ids.map((id) => ({ id, ...NIGHTLY }));
  const run = {
    owner,
    body: { prune, takeOver: true, monitors: [], maintenance },
    box: new SecretBox(randomBytes(32)),
    nowMs: change.nowMs,
    members: [],
    hostnames: [],
    channels: [],
    reach: Reach.ALL,
    may: () => true,
  };
  const section = new Section<Applying & Change>(WINDOWS);
  expect(await section.prepare(tx, run, ignore)).toEqual([]);
  await section.apply(tx, run, { ...change, requireScope: ignore }, ignore);
}
