/** A message to subscribers that is late announces nothing that is over. */
import { expect, test } from 'vitest';
import type { Occurrence } from '../../../src/publishing/status-pages/subscribers/maintenance-news.ts';
import { pickNews, topicsOf } from '../../../src/publishing/status-pages/subscribers/news.ts';
import { pageView } from '../../../src/publishing/status-pages/view/page-view.ts';
import { ms, outage, type Incident } from '../../support/page-outages.ts';
import { NOTHING, PAGE, monitorOf } from '../../support/public-page.ts';

/** For a subscriber who has got nothing yet. */
function pick(minute: number, incidents: Incident[], occurrences: Occurrence[] = []) {
  const monitors = [monitorOf('api'), monitorOf('web')];
  const view = pageView(PAGE, { ...NOTHING, monitors, incidents }, ms(minute));
  const times = { sinceMs: ms(-1), untilMs: ms(minute - 2), nowMs: ms(minute) };
  return pickNews(topicsOf(view, occurrences), null, times)?.flatMap((news) =>
    'story' in news ? news.entries.map(({ id }) => id) : [news.stage],
  );
}
const work: Occurrence = {
  id: 'o',
  window: 'w',
  reason: 'Disks',
  components: [{ id: 'api', name: 'API' }],
  announcedAtMs: ms(0),
  fromMs: ms(0),
  untilMs: ms(20),
  cancelledAtMs: null,
};

test('it waits for a recovery that has happened, however late it is', () => {
  expect(pick(19, [outage(0, null)])).toEqual(['open 0']);
  expect(pick(21, [outage(0, 20)])).toBeUndefined();
  expect(pick(22, [outage(0, 20)])).toEqual(['open 0', 'end 0']);
});

test('it does not say that maintenance has begun once it is over', () => {
  expect([19, 21, 22].map((minute) => pick(minute, [], [work]))).toEqual([
    ['in_progress'],
    undefined,
    ['completed'],
  ]);
});

test('it does not wait for one end after another, and tells them', () => {
  const incidents = [outage(0, 5), outage(12, 20, { monitor: 'web' })];
  expect(pick(21, incidents, [work])?.toSorted()).toEqual([
    'completed',
    'end 0',
    'end 12',
    'open 0',
    'open 12',
  ]);
});
