/** The router's half of a replay: answers, silences and dependencies of the past. */
import { finish } from '@trustmonitor/alerting/routing';
import { completeRouting, MINUTE_MS, type RoutingInput } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { incidentFacts } from '../../../src/messages/facts.ts';
import { keepAlert, type Case, type PastAlert } from '../../../src/notifying/what-if/cases.ts';
import { routeCases } from '../../../src/notifying/what-if/compare.ts';
import { buildPastSettings, withEdits } from '../../../src/notifying/what-if/past-settings.ts';
import type { Holds } from '../../../src/notifying/what-if/past-settings.ts';
import { listParts, tallyPart } from '../../../src/notifying/what-if/tally.ts';
import { monitorOf } from '../../support/scheduled.ts';
import { asEdit, NO_HOLDS, settingsWith } from '../../support/twins.ts';

const at = (minutes: number): number => Date.parse('2026-03-02T03:00:00Z') + minutes * MINUTE_MS;
const MONITORS = { db: monitorOf('db'), shop: monitorOf('shop', { dependsOn: ['db'] }) };

function outage(
  id: keyof typeof MONITORS,
  from: number,
  until: number,
  answeredAt?: number,
): PastAlert {
  const [failedAt, openedAt, resolvedAt] = [at(from) - 5_000, at(from), at(until)];
  const factsOf = (verdict: 'up' | 'down') =>
    incidentFacts(MONITORS[id], { id, verdict, regionsDown: [] }, [{ closedAt: failedAt }]);
  const facts = factsOf('down');
  const events = [
    { step: 'opened', atMs: openedAt, facts },
    ...(answeredAt === undefined
      ? []
      : [{ step: 'acknowledged', atMs: at(answeredAt), facts } as const]),
    { step: 'resolved', atMs: resolvedAt, facts: factsOf('up') },
  ] as const;
  return { id, facts, events, failedAt, openedAt, resolvedAt };
}

function tally(
  cases: Case[],
  rules: [RoutingInput, RoutingInput],
  holds: Holds = NO_HOLDS,
  edited = 'db',
) {
  const subjects = withEdits(
    new Map(),
    Object.values(MONITORS).map((one) => asEdit(one, one)),
  );
  const read = (written: RoutingInput) =>
    buildPastSettings(
      settingsWith(completeRouting(written), ['kim', 'sam', 'boss']),
      subjects,
      holds,
    );
  const [part] = listParts(cases, 0, at(600));
  const pages = finish(
    routeCases(part!.around, { before: read(rules[0]), after: read(rules[1]) }, part!.untilMs),
  );
  const counting = {
    isEdited: ({ monitor }: Case) => monitor === edited,
    isReproduced: () => true,
  };
  const { before, least, most, outcomes } = tallyPart(part!, pages, {
    ...counting,
    nowMs: at(600),
  });
  return [before, least, most, ...outcomes.map(({ alert, outcome }) => `${alert.id} ${outcome}`)];
}

const escalating = (first: string, after: string) => ({
  notify: [first],
  escalate: [{ after, notify: ['boss'] }],
});
const ANSWERED = [keepAlert(outage('db', 0, 30, 4))];

test('an answer stops the escalation, unless that now comes before it', () => {
  expect(tally(ANSWERED, [escalating('kim', '10m'), escalating('kim', '5m')])).toEqual([
    1,
    1,
    1,
    'db paged',
  ]);
  expect(tally(ANSWERED, [escalating('kim', '10m'), escalating('kim', '2m')])).toEqual([
    1,
    2,
    2,
    'db paged',
  ]);
});

test('somebody who was never paged may not have answered', () => {
  expect(tally(ANSWERED, [escalating('kim', '10m'), escalating('sam', '10m')])).toEqual([
    1,
    1,
    2,
    'db paged',
  ]);
});

test('a silence holds as it did', () => {
  const silences = [{ id: 'quiet', match: {}, fromMs: at(-1), untilMs: at(40), reason: 'work' }];
  const rules: [RoutingInput, RoutingInput] = [{ notify: ['kim'] }, { notify: ['kim', 'sam'] }];
  expect(tally(ANSWERED, rules, { ...NO_HOLDS, silences })).toEqual([0, 0, 0, 'db quiet']);
});

test('a dependency that no longer pages leaves the page to its dependent', () => {
  const cases = [
    keepAlert(outage('shop', 0, 2)),
    { ...keepAlert(outage('db', 0.05, 2)), best: [], worst: [] },
  ];
  const rules = { notify: ['kim'] };
  expect(tally(cases, [rules, rules])).toEqual([1, 1, 1, 'shop added', 'db spared']);
});

test('the outage of a monitor that is not edited is never called spared', () => {
  const cases = [
    { ...keepAlert(outage('db', 0, 2)), real: [] },
    keepAlert(outage('shop', 0.05, 2)),
  ];
  const rules = { notify: ['kim'] };
  expect(tally(cases, [rules, rules])).toEqual([1, 1, 1, 'db added', 'shop uncertain']);
});
