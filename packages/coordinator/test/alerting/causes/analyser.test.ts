import { SERVICE_LABEL } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { expect, test, vi } from 'vitest';
import { CauseAnalyser } from '../../../src/alerting/causes/analyser.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';
import { insertIncidents, selectIncident } from '../../../src/platform/store/incidents.ts';
import { testStore } from '../../support/database.ts';
import { incidentRow, insertMonitor, newId } from '../../support/rows.ts';

const { database } = await testStore();

interface Story {
  readonly finding?: string;
  readonly step?: string;
  readonly labels?: Record<string, string>;
  readonly isCalm?: boolean;
}

test.each<[string, boolean, Story]>([
  ['same-failure', false, {}],
  ['late-finding', true, { finding: 'path' }],
  ['updated', true, { step: 'update' }],
  ['service', true, { labels: { [SERVICE_LABEL]: 'shop' } }],
  ['edited', true, { isCalm: false }],
])('the incident "%s" is explained again: %s', async (monitor, isAgain, story) => {
  const { finding = 'machine', step, labels = {}, isCalm = true } = story;
  const incident = incidentRow({ monitor });
  await insertMonitor(database, monitor, { labels });
  await insertIncidents(database, [incident]);
  const calm = new Calm();
  vi.spyOn(calm, 'hasLastedSince').mockReturnValue(isCalm);
  let nowMs = Date.now();
  const log = pino({ level: 'silent' });
  const analyser = new CauseAnalyser({ database, calm, clock: () => nowMs, log });
  const scheduled = { definition: { id: monitor } };

  async function isExplainedAfter(taken: string | undefined, results: unknown[]): Promise<boolean> {
    await database.query("update incident set summary = summary - 'explanation'");
    const incidents = taken === undefined ? [] : [{ scheduled, effect: { step: taken, incident } }];
    analyser.observe({ incidents, results } as never);
    nowMs += 10_000;
    await analyser.run();
    return (await selectIncident(database, incident.id))?.summary.explanation !== undefined;
  }

  expect(await isExplainedAfter('open', [])).toBe(true);
  const result = { v: 2, monitor, round: newId(nowMs), findings: [{ code: finding }] };
  expect(await isExplainedAfter(step, [{ result, counted: true }])).toBe(isAgain);
});
