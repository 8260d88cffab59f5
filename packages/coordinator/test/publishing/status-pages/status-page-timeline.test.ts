/** Which signed steps a status page shows. */
import { expect, test } from 'vitest';
import { spanOf } from '../../../src/publishing/status-pages/render/items.ts';
import { storiesOf } from '../../../src/publishing/status-pages/view/stories.ts';
import { pageView } from '../../../src/publishing/status-pages/view/page-view.ts';
import { timelineOf } from '../../../src/publishing/status-pages/view/timeline.ts';
import { INCIDENT, NOTHING, NOW, PAGE, monitorOf } from '../../support/public-page.ts';

test('a new reason is no public change', () => {
  const steps = [...INCIDENT.steps, { ...INCIDENT.steps[1]!, digest: 'ef'.repeat(32) }];
  const incidents = [{ ...INCIDENT, steps, notes: [] }];
  const view = pageView(PAGE, { ...NOTHING, monitors: [monitorOf('api')], incidents }, NOW);
  expect(timelineOf(view.incidents[0]!, view.words).map(({ id }) => id)).toEqual(
    INCIDENT.steps.map(({ digest }) => digest),
  );
});

test.each([
  [20, 10],
  [5, 30],
])('with a member that ended %i minutes ago, a group is down for %i', (ended, minutes) => {
  const ago = (count: number): number => NOW - count * 60_000;
  const open = { ...INCIDENT, group: 'g', beganAtMs: ago(10), openedAt: new Date(ago(2)) };
  const over = {
    ...open,
    id: INCIDENT.id.replace(/7$/, '8'),
    beganAtMs: ago(30),
    openedAt: new Date(ago(30)),
    endedAtMs: ago(ended),
    resolvedAt: new Date(ago(1)),
  };
  const parts = { ...NOTHING, monitors: [monitorOf('api')], incidents: [open, over] };
  const view = pageView(PAGE, parts, NOW);
  const text = JSON.stringify(storiesOf(view).map((story) => spanOf(story, view)));
  expect(text).toContain(`Down for ${minutes} min`);
  expect(text).toContain(new Date(ago(minutes)).toISOString().slice(0, 16));
});
