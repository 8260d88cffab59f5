/** What subscribers are notified of, and when. */
import { renderText } from '@trustmonitor/channels';
import { DAY_MS } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import type { Occurrence } from '../../../src/publishing/status-pages/subscribers/maintenance-news.ts';
import {
  hasRelapse,
  isOvertaken,
  newsFor,
  topicsOf,
} from '../../../src/publishing/status-pages/subscribers/news.ts';
import { newsMessages } from '../../../src/publishing/status-pages/subscribers/texts.ts';
import { stripMarkdown } from '../../../src/publishing/status-pages/render/markdown.ts';
import {
  measureStory,
  statusOf,
  storiesOf,
} from '../../../src/publishing/status-pages/view/stories.ts';
import { pageView } from '../../../src/publishing/status-pages/view/page-view.ts';
import type { PageParts } from '../../../src/publishing/status-pages/view/parts.ts';
import { at, ms, outage, type Incident } from '../../support/page-outages.ts';
import { INCIDENT, NOTHING, PAGE, monitorOf } from '../../support/public-page.ts';

/** `minute: what` of everything that falls due in ten hours. */
function sent(
  parts: Partial<PageParts>,
  occurrences: Occurrence[] = [],
  chosen: string[] | null = null,
) {
  const monitors = [monitorOf('api'), monitorOf('web')];
  const topics = topicsOf(pageView(PAGE, { ...NOTHING, monitors, ...parts }, ms(600)), occurrences);
  return Array.from({ length: 600 }, (_, minute) =>
    newsFor(topics, chosen, ms(minute - 1), ms(minute))
      .flatMap((news) => ('story' in news ? news.entries.map(({ id }) => id) : [news.stage]))
      .map((what) => `${minute}: ${what}`),
  ).flat();
}

const FLAPS = Array.from({ length: 8 }, (_, i) => outage(i * 6, i * 6 + 3));
const FIRST_TWO = ['0: open 0', '3: end 0', '6: open 6', '9: end 6'];
const note = (minute: number) => ({ ...INCIDENT.notes[0]!, id: 'note', at: at(minute) });

test.each([
  ['is down again', outage(11, null), 10, true],
  ['is down again, and that is due too', outage(11, null), 11, false],
  ['was briefly down again', outage(11, 12), 10, false],
  ['has a neighbour that is down', outage(11, null, { monitor: 'web' }), 10, false],
])('whether a recovery waits, if its monitor %s', (_, next, until, waits) => {
  const parts = {
    ...NOTHING,
    monitors: [monitorOf('api'), monitorOf('web')],
    incidents: [outage(0, 10), next],
  };
  const topics = topicsOf(pageView(PAGE, parts, ms(until + 2)), []);
  expect(hasRelapse(newsFor(topics, null, ms(9), ms(until)), topics, ms(until))).toBe(waits);
});

describe('a flapping monitor', () => {
  test('is not sent from its third outage on, like the team’s alerts', () => {
    expect(sent({ incidents: FLAPS })).toEqual(FIRST_TWO);
  });

  test('is sent once an outage lasts, with its recovery', () => {
    expect(sent({ incidents: [...FLAPS, outage(50, 70)] })).toEqual([
      ...FIRST_TWO,
      '55: open 50',
      '70: end 50',
    ]);
  });

  test('is sent at once again after it has calmed down', () => {
    expect(sent({ incidents: [...FLAPS, outage(80, 83)] })).toEqual([
      ...FIRST_TWO,
      '80: open 80',
      '83: end 80',
    ]);
  });

  test('does not hold back an outage that the team writes about, nor another monitor', () => {
    const incidents = [
      ...FLAPS,
      outage(50, 53, { notes: [note(51)] }),
      outage(20, 23, { monitor: 'web' }),
    ];
    expect(sent({ incidents }).slice(4)).toEqual([
      '20: open 20',
      '23: end 20',
      '51: open 50',
      '51: note',
      '53: end 50',
    ]);
  });
});

describe('maintenance', () => {
  const window: Occurrence = {
    id: 'w',
    window: 'disks',
    reason: 'New disks',
    components: [{ id: 'api', name: 'API' }],
    announcedAtMs: ms(1),
    fromMs: ms(60),
    untilMs: ms(120),
    cancelledAtMs: null,
  };
  const maintenance = { window: 'disks', reason: 'New disks', fromMs: ms(60), toMs: ms(120) };

  test('is sent when it is scheduled, begins and ends, and holds back its outages', () => {
    const incidents = [
      outage(70, 80, { maintenance, isPlanned: true }),
      outage(110, 130, { maintenance, beganAtMs: ms(120) }),
    ];
    expect(sent({ incidents }, [window])).toEqual([
      '1: scheduled',
      '60: in_progress',
      '120: open 110',
      '120: completed',
      '130: end 110',
    ]);
  });

  test('does not leave an outage standing that proves to be planned after it was sent', () => {
    const late = outage(110, 125, { maintenance, isPlanned: true, endedAtMs: ms(119) });
    expect(sent({ incidents: [late] })).toEqual(['125: end 110']);
  });

  test('comes before a later outage in one message', () => {
    const view = pageView(
      PAGE,
      {
        ...NOTHING,
        monitors: [monitorOf('web')],
        incidents: [outage(61, null, { monitor: 'web' })],
      },
      ms(65),
    );
    const news = newsFor(topicsOf(view, [window]), null, ms(59), ms(62));
    expect(news.map((one) => ('story' in one ? one.story.id : one.stage))).toEqual([
      'in_progress',
      'i61',
    ]);
  });

  test('is announced three days ahead', () => {
    const later = { ...window, fromMs: ms(30) + 3 * DAY_MS, untilMs: ms(90) + 3 * DAY_MS };
    expect(sent({}, [later])).toEqual(['30: scheduled']);
  });

  test('is cancelled only for those who were notified of it', () => {
    const cancelled = (minute: number) => [
      { ...window, untilMs: ms(60), cancelledAtMs: ms(minute) },
    ];
    expect(sent({}, cancelled(30))).toEqual(['30: cancelled']);
    expect(sent({}, cancelled(2))).toEqual([]);
  });

  /** Announced in one minute for another, and cancelled in a third. */
  const planned = (announced: number, from: number, cancelled?: number): Occurrence => ({
    ...window,
    id: `w${announced}`,
    announcedAtMs: ms(announced),
    fromMs: ms(from),
    untilMs: ms(cancelled === undefined ? from + 10 : from),
    cancelledAtMs: cancelled === undefined ? null : ms(cancelled),
  });

  test('that is moved is one change, however often it moved within the wait', () => {
    const rest = ['90: in_progress', '100: completed'];
    expect(sent({}, [planned(1, 60, 30), planned(30, 90)])).toEqual(['30: rescheduled', ...rest]);
    expect(sent({}, [planned(1, 60, 30), planned(30, 70, 31), planned(31, 90)])).toEqual([
      '31: rescheduled',
      ...rest,
    ]);
    expect(sent({}, [planned(1, 60, 2), planned(2, 90)])).toEqual(['2: scheduled', ...rest]);
    expect(sent({}, [planned(1, 60, 30), planned(30, 90, 31)])).toEqual(['31: cancelled']);
    expect(sent({}, [planned(1, 60, 30), planned(30, 50_000)])).toEqual(['30: rescheduled']);
  });

  test('that is moved is cancelled for a component that it leaves out', () => {
    const both = [...window.components, { id: 'web', name: 'Web' }];
    const moved = [{ ...planned(1, 60, 30), components: both }, planned(30, 50_000)];
    expect(sent({}, moved, ['web'])).toEqual(['30: cancelled']);
    expect(sent({}, moved, ['api'])).toEqual(['30: rescheduled']);
  });

  test('and outages of components that a subscriber did not choose are not sent', () => {
    const incidents = [outage(5, null), outage(7, null, { monitor: 'web' })];
    expect(sent({ incidents }, [window], ['web'])).toEqual(['7: open 7']);
  });
});

test('incidents merged into one are sent as that one, unless they outlast it', () => {
  const incidents = [outage(5, 15), outage(6, 40, { monitor: 'web' })];
  const whole = { id: 'd', title: 'Database', impact: 'down' as const, edits: [], components: [] };
  const declared = [
    { ...whole, incidents: ['i5', 'i6'], openedAtMs: ms(7), resolvedAtMs: null, notes: [note(7)] },
  ];
  expect(sent({ incidents, declared })).toEqual(['7: note', '40: end 6']);
  expect(sent({ incidents, declared }, [], ['web'])).toEqual(['7: note', '40: end 6']);
  const resolved = declared.map((one) => ({ ...one, resolvedAtMs: ms(20) }));
  expect(sent({ incidents, declared: resolved })).toEqual(['6: open 6', '7: note', '40: end 6']);
});

test.each([
  [
    '**Bold**, `code` and a [link](https://shop.example/help)',
    'Bold, code and a link (https://shop.example/help)',
  ],
  [
    '# Cause\n> See https://shop.example/a_b_c\n2 * 3 <b>',
    'Cause\n\nSee https://shop.example/a_b_c\n2 * 3 <b>',
  ],
  ['3. one\n   - inner\n3. two\n\nEnd', '3. one\n  • inner\n4. two\n\nEnd'],
  ['a|b\n-|-\n1|2\n\n```\n**kept**\n```', 'a · b\n1 · 2\n\n**kept**'],
])('the text of an update has no marks: %j', (markdown, text) => {
  expect(stripMarkdown(markdown)).toBe(text);
});

test('the news of one region names no regions, and its subject has the state', () => {
  const incidents = [outage(0, 9, { regions: 1, regionsDown: 1 })];
  const view = pageView(PAGE, { ...NOTHING, monitors: [monitorOf('api')], incidents }, ms(20));
  const news = newsFor(topicsOf(view, []), null, 0, ms(20));
  const [message] = newsMessages(PAGE, news, 'https://tm.example', { kind: 'email', secret: 's' });
  expect(message?.letter.subject).toBe('Shop: Resolved: The api was down');
  expect(JSON.stringify(message)).not.toContain('region');
});

test('the subject of several news names what is still down, and not an earlier recovery', () => {
  const incidents = [outage(0, 9), outage(12, null, { monitor: 'web' })];
  const monitors = [monitorOf('api'), monitorOf('web')];
  const view = pageView(PAGE, { ...NOTHING, monitors, incidents }, ms(20));
  const news = newsFor(topicsOf(view, []), null, 0, ms(20));
  const [message] = newsMessages(PAGE, news, 'https://tm.example', { kind: 'email', secret: 's' });
  expect(message?.letter.title).toBe('Resolved: The api was down');
  expect(message?.letter.subject).toBe('Shop: The web is down (and 1 more)');
});

function writeMail(incident: Incident, since: number, until: number) {
  const view = pageView(
    PAGE,
    { ...NOTHING, monitors: [monitorOf('api')], incidents: [incident] },
    ms(until + 2),
  );
  const news = newsFor(topicsOf(view, []), null, ms(since), ms(until));
  const [message] = newsMessages(PAGE, news, 'https://tm.example', { kind: 'email', secret: 's' });
  return {
    waits: isOvertaken(news, ms(until), ms(until + 2)),
    text: renderText(message!.letter),
    subject: message!.letter.subject,
  };
}

test('an outage is a sentence, with the time of its first failed check', () => {
  const { text, waits } = writeMail(outage(2, null, { beganAtMs: ms(0) }), 1, 2);
  expect(text).toContain('The api has been down since 2026-11-21 12:00 UTC.');
  expect(waits).toBe(false);
});

test('an update that the recovery overtakes waits for it, and loses its phase', () => {
  const notes = [{ ...note(8), phase: 'investigating' as const }];
  const incident = outage(2, 9, { notes, beganAtMs: ms(0), endedAtMs: ms(7) });
  const [early, merged] = [writeMail(incident, 7, 8), writeMail(incident, 7, 9)];
  expect([early.waits, early.subject]).toEqual([true, 'Shop: The api was down']);
  expect([merged.waits, merged.subject]).toEqual([false, 'Shop: Resolved: The api was down']);
  expect(merged.text).toContain(
    'The api is working again. The outage lasted 7 min, from 2026-11-21 12:00 UTC to 2026-11-21 12:07 UTC.',
  );
  expect(merged.text).toContain('Earlier update: We know why');
  expect(early.text + merged.text).not.toMatch(/investigating/i);
});

describe('an incident group', () => {
  const member = (
    monitor: string,
    from: number,
    until: number | null,
    more: Partial<Incident> = {},
  ) => outage(from, until, { monitor, group: 'g', ...more });
  const viewOf = (parts: Partial<PageParts>) =>
    pageView(
      PAGE,
      { ...NOTHING, monitors: [monitorOf('api'), monitorOf('web')], ...parts },
      ms(60),
    );
  const incidents = [member('gateway', 1, 50), member('api', 5, 15), member('web', 9, 30)];

  test('is one entry, with the names and times of what the page shows', () => {
    expect(storiesOf(viewOf({ incidents }))).toMatchObject([
      { id: 'i5', title: '2 services were down', beganAtMs: ms(5), endedAtMs: ms(30) },
    ]);
  });

  test('does not call down what has recovered', () => {
    const stories = storiesOf(
      viewOf({ incidents: [member('api', 5, 15), member('web', 9, null)] }),
    );
    expect(stories.map((one) => [one.id, one.title, statusOf(one)])).toEqual([
      ['i5', 'The web is down', 'investigating'],
    ]);
  });

  test('is sent once at each end of the chosen components, and so is an update', () => {
    const parts = { incidents, updates: new Map([['g', [note(12)]]]) };
    expect(sent(parts)).toEqual(['5: open 5', '12: note', '30: end 9']);
    expect(sent(parts, [], ['api'])).toEqual(['5: open 5', '12: note', '15: end 5']);
    expect(sent(parts, [], ['web'])).toEqual(['9: open 9', '12: note', '30: end 9']);
    expect(sent(parts, [], ['refunds'])).toEqual([]);
  });

  test('is sent again if a member fails after all had recovered', () => {
    const apart = { incidents: [member('api', 5, 15), member('web', 20, 30)] };
    expect(sent(apart)).toEqual(['5: open 5', '15: end 5', '20: open 20', '30: end 20']);
    expect(measureStory(storiesOf(viewOf(apart))[0]!, ms(60))).toBe(20 * 60_000);
  });

  test('of blips is not sent, but a blip may end it', () => {
    expect(sent({ incidents: [member('api', 5, 6), member('web', 5.5, 6)] })).toEqual([]);
    expect(sent({ incidents: [member('api', 5, 15), member('web', 14.5, 16)] })).toEqual([
      '5: open 5',
      '16: end 14.5',
    ]);
  });

  const declared = {
    id: 'd',
    title: 'Database',
    impact: 'down' as const,
    edits: [],
    components: ['api'],
    incidents: ['i5'],
    groups: ['g'],
    openedAtMs: ms(29),
    resolvedAtMs: null,
    notes: [note(29)],
  };

  test.each([null, ms(45)])(
    'gives its times and its recovery to a declaration resolved at %s',
    (resolvedAtMs) => {
      const view = viewOf({ incidents, declared: [{ ...declared, resolvedAtMs }] });
      expect(view.state).toBe('operational');
      expect(storiesOf(view)).toMatchObject([{ id: 'd', beganAtMs: ms(5), endedAtMs: ms(30) }]);
      const newsBy = (minute: number) => newsFor(topicsOf(view, []), null, ms(28), ms(minute));
      expect(isOvertaken(newsBy(29), ms(29), ms(31))).toBe(true);
      const [mail] = newsMessages(PAGE, newsBy(30), 'https://tm.example', {
        kind: 'email',
        secret: 's',
      });
      expect(mail!.letter.subject).toBe('Shop: Resolved: Database');
      expect(renderText(mail!.letter)).toContain('working again. The outage lasted 25 min');
    },
  );

  test.each([
    ['names more than its outages', { components: ['refunds'] }],
    ['is reopened', { notes: [{ ...note(35), phase: 'investigating' as const }] }],
  ])('does not end a declaration that %s', (_, more) => {
    const view = viewOf({ incidents, declared: [{ ...declared, ...more }] });
    expect([view.state, statusOf(storiesOf(view)[0]!)]).toEqual(['down', 'investigating']);
  });
});

test('of the steps that cut-off agents reported late, only a recovery that subscribers await is sent', () => {
  const { steps } = outage(0, 10);
  const late = steps.map((step) => ({ ...step, decidedAt: step.at, at: at(30) }));
  expect(sent({ incidents: [outage(0, 10, { steps: late })] })).toEqual([]);
  const incidents = [outage(0, 10, { steps: [steps[0]!, late[1]!] })];
  expect(sent({ incidents })).toEqual(['0: open 0', '30: end 0']);
  const view = pageView(PAGE, { ...NOTHING, monitors: [monitorOf('api')], incidents }, ms(60));
  expect(storiesOf(view)[0]?.timeline.map((item) => item.at)).toEqual([at(0), at(10)]);
});

test('an outage that was sent gets its recovery, even if cut-off agents then show that it was brief', () => {
  const [opening, end] = outage(0, 1).steps;
  const steps = [opening!, { ...end!, decidedAt: end!.at, at: at(3) }];
  expect(sent({ incidents: [outage(0, 1, { steps })] })).toEqual(['0: open 0', '3: end 0']);
  expect(sent({ incidents: [outage(0, 1)] })).toEqual([]);
});
