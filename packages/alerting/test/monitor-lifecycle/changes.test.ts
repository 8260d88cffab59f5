/** The table of changes in `docs/edits.md` says what the state machine does. */
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { CHANGE_NAMES, effectOf, type ChangeName, type Effect } from '../../src/index.ts';

const CHANGES: Readonly<Record<ChangeName, string>> = {
  pause: 'pause the monitor',
  resume: 'resume it',
  'edit-target': 'edit its target',
  'edit-alerts': 'edit its `alerts`, or routes',
  'edit-quorum': 'edit its quorum',
  delete: 'delete it',
  'rename-channel': 'rename a channel',
  silence: 'silence it',
  maintenance: 'announce and begin maintenance',
  'drain-region': 'drain the only region that sees it down',
};

function incidentWords({ incident, edits }: Effect): string {
  if (incident === 'none') return 'none; a failure opens another';
  if (incident !== 'open') return `closed by a signed step: \`${incident}\``;
  return edits === 'checks' ? 'stays open; the next checks decide' : 'stays open';
}

function reminderWords({ incident, notifications, edits }: Effect): string {
  if (incident === 'none') return 'start with the next incident';
  if (notifications === 'held') return 'held until that is over';
  if (notifications === 'ended') return 'end';
  return edits === 'notifications' ? 'continue by the new settings' : 'continue';
}

const UPTIME = {
  measured: 'measured',
  excluded: 'excluded, or as the window says',
  'not measured': 'not measured',
} as const;

const SLO_ALERTS = { sent: 'alerts continue', held: 'alerts held', ended: 'alerts end' } as const;

function rowOf(name: ChangeName): string[] {
  const effect = effectOf(name);
  const uptime = UPTIME[effect.time];
  const slo = `${uptime}; ${SLO_ALERTS[effect.sloAlerts]}`;
  return [CHANGES[name], incidentWords(effect), reminderWords(effect), uptime, slo];
}

test('the documented table matches the state machine', async () => {
  const docs = await readFile(new URL('../../../../docs/edits.md', import.meta.url), 'utf8');
  const [, section = ''] = docs.split('## Changes while an incident is open\n');
  const rows = section
    .split('\n## ')[0]!
    .split('\n')
    .filter((line) => line.startsWith('|'))
    .map((line) =>
      line
        .slice(1, -1)
        .split('|')
        .map((cell) => cell.trim()),
    );
  expect(rows.slice(2)).toEqual(CHANGE_NAMES.map(rowOf));
});
