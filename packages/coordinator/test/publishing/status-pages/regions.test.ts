/** What a page says about an incident in some regions. */
import { expect, test } from 'vitest';
import { nameResolution } from '../../../src/publishing/status-pages/view/sentences.ts';
import { storiesOf } from '../../../src/publishing/status-pages/view/stories.ts';
import { pageView } from '../../../src/publishing/status-pages/view/page-view.ts';
import { INCIDENT, monitorOf, NOTHING, NOW, PAGE } from '../../support/public-page.ts';

test('it has the owner’s names, and is not called recovered when its witnesses are lost', () => {
  const resolvedAt = new Date(NOW);
  const end = {
    at: resolvedAt.toISOString(),
    step: 'resolve',
    verdict: null,
    digest: 'ef',
  } as const;
  const incident = {
    ...INCIDENT,
    kind: 'partial',
    affected: ['eu-north', 'eu-west'],
    isUnobserved: true,
    resolvedAt,
    endedAtMs: NOW,
    steps: [end],
  } as const;
  const page = { ...PAGE, regionNames: { 'eu-north': 'Europe', 'eu-west': 'Europe' } };
  const view = pageView(
    page,
    { ...NOTHING, monitors: [monitorOf('api')], incidents: [incident] },
    NOW,
  );
  const story = storiesOf(view)[0]!;
  expect(nameResolution(story, view.words)).toBe(
    'No longer observed: The api was down for some regions (Europe)',
  );
  expect(story.timeline.at(-1)?.text).toBe('No longer observed');
});

test('an outage that has shrunk names the regions that are left, until it is over', () => {
  const regional = { regions: [{ region: 'eu-west', state: 'down' }] } as never;
  const monitors = [{ ...monitorOf('api'), verdict: 'partial' as const, regional }];
  const page = { ...PAGE, showBlips: true, regionNames: { 'eu-west': 'Europe' } };
  const titles = [null, new Date(NOW)].map((resolvedAt) => {
    const incidents = [{ ...INCIDENT, kind: 'down' as const, resolvedAt }];
    return storiesOf(pageView(page, { ...NOTHING, monitors, incidents }, NOW))[0]?.title;
  });
  expect(titles).toEqual(['The api is down for some regions (Europe)', 'The api was down']);
});
