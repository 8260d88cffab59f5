import { completeMaintenance } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import {
  NEXT_HOUR,
  changeWindow,
  findPastPart,
  findUnannounced,
  noWindow,
  readWindow,
  requireMonitors,
  spanOf,
} from '../../src/maintenance/quiet-time.ts';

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

test('it starts now and lasts an hour, whatever hidden dates say', () => {
  const text = { ...NEXT_HOUR, from: '2031-01-01T00:00', until: '2031-01-02T00:00' };
  expect(spanOf(text, Date.parse('2030-05-01T10:00:07Z'))).toEqual({
    from: '2030-05-01T10:00:07.000Z',
    until: '2030-05-01T11:00:07.000Z',
  });
});

test('every monitor is selected only on request', () => {
  const selector = { groups: ['Shop'] };
  expect(requireMonitors(selector)).toEqual(selector);
  expect(requireMonitors({ monitors: ['*'] })).toEqual({});
  expect(() => requireMonitors({})).toThrow('All monitors');
});

test('a form knows which of its time is past, and so still counts', () => {
  const from = '2030-01-01T10:00';
  const fromMs = new Date(from).getTime();
  const toMs = fromMs + 3_600_000;
  const text = { ...noWindow('UTC'), starts: 'later' as const, from };
  expect(findPastPart(text, toMs)).toEqual({ fromMs, toMs });
  expect(findPastPart(text, fromMs - 1)).toBeNull();
  for (const other of [{ starts: 'now' }, { uptime: 'counted' }, { from: '' }] as const)
    expect(findPastPart({ ...text, ...other }, toMs)).toBeNull();
});

test('a window knows which of its time came before its announcement', () => {
  const [from, until] = ['2030-01-01T10:00:00Z', '2030-01-01T12:00:00Z'];
  const find = (when: object, announcedAt: string, now: string) => {
    const window = completeMaintenance({ id: 'a', selector: {}, reason: 'Disks', ...when });
    const one = { id: '', startsAt: from, endsAt: until, announcedAt, monitors: 1, statements: [] };
    return findUnannounced({ ...window, occurrences: [one] }, Date.parse(now));
  };
  const late = '2030-01-01T11:00:00Z';
  const span = { fromMs: Date.parse(from), toMs: Date.parse(late) };
  const daily = { cron: '0 10 * * *', duration: '2h', timezone: 'UTC' };
  expect(find({ from, until }, late, until)).toEqual(span);
  expect(find({ from, until }, '2030-01-01T10:00:02Z', late)).toBeNull();
  expect(find({ from, until, uptime: 'counted' }, late, late)).toBeNull();
  expect([find(daily, late, late), find(daily, late, until)]).toEqual([span, null]);
});
