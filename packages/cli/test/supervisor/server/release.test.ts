/** `upgrade` tells the new release while it may go back to one that is older than 0.10.0. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { placesOf } from '../../../src/platform/data-folder/installed-server.ts';
import { startOnTrial } from '../../../src/supervisor/server/release.ts';
import { writeWithFolder } from '../../../src/supervisor/server/service/service.ts';
import { scratchFolder } from '../../support/harness.ts';

test.each([
  ['0150_minute_sheets.sql', true],
  ['0183_renewal_functions.sql', true],
  ['0224_excused_pings.sql', true],
  ['0274_changes_by_table.sql', true],
  ['0312_delivery_chosen_at.sql', false],
])('from a release that ends with %s, the start is on trial: %s', async (migration, isOnTrial) => {
  const places = placesOf(await scratchFolder());
  const at = (release: string, file: string) =>
    join(places.releases, release, 'packages/coordinator/migrations', file);
  for (const release of ['before', 'next'])
    await writeWithFolder(at(release, migration), '', 0o644);
  const isMarked = () => existsSync(at('next', 'on-trial.txt'));
  const seen: boolean[] = [];
  await startOnTrial(places, 'next', 'before', () => Promise.resolve(seen.push(isMarked())));
  expect([...seen, isMarked()]).toEqual([isOnTrial, false]);
});
