import { completeMaintenance } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { changeWindow, readWindow } from '../../src/maintenance/quiet-time.ts';

const timezone = 'Asia/Tokyo';

test.each([
  ['once', { from: '2030-10-27T01:30:15Z', until: '2030-10-27T04:00:45Z' }],
  ['daily', { cron: '5 3 * * *', duration: '90m', timezone }],
  ['weekly', { cron: '0 22 * * 0,6', endTime: '06:00', timezone }],
  ['monthly', { cron: '0 3 * * 0#L', duration: '1d', timezone }],
  ['cron', { cron: '0 */6 * * 1-5', duration: '10m', timezone }],
])('editing the description of a window changes nothing else: %s', (schedule, when) => {
  const stored = completeMaintenance({
    id: 'disks',
    selector: { groups: ['Shop'] },
    reason: 'Old',
    uptime: 'counted',
    ...when,
  });
  const text = { ...readWindow(stored, 'UTC'), reason: 'New' };
  expect(text.schedule).toBe(schedule);
  expect(completeMaintenance(changeWindow(stored, text))).toEqual({ ...stored, reason: 'New' });
});
