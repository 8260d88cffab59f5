/** Which signed steps a status page shows. */
import { expect, test } from 'vitest';
import { pageView } from '../../../src/publishing/status-pages/view/view.ts';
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
