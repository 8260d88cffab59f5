import type { Result } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { announcementOf, summarise } from '../../src/messages/announce.ts';
import { monitoringMessageOf } from '../../src/messages/kinds/unknown.ts';
import type { StoredResult } from '../../src/platform/store/rounds/index.ts';
import { T0, incidentStep, roundOf } from '../support/scheduled.ts';

const URL_ = 'https://tm.example';
const LINKS = {
  apiUrl: URL_,
};
const traceId = (id: string) => id.replaceAll('-', '');
const round = roundOf({ eu: 'down', us: 'down', ap: 'up' });

const stored = (region: string, status: number, counted = true, of = round.id): StoredResult =>
  ({
    counted,
    result: {
      round: of,
      region,
      failure: { class: 'server_error', attribution: 'target', detail: 'expected status == 200' },
      response: { status },
    } as unknown as Result,
  }) as StoredResult;

describe('the summary of a step', () => {
  test('lists the down regions, all members, and the most common reason', () => {
    const results = [stored('eu', 503), stored('us', 500), stored('ap', 500)];
    expect(summarise(incidentStep('open', round), results)).toMatchObject({
      monitorName: 'The checkout',
      target: 'https://checkout.example/',
      regionsDown: ['eu', 'us'],
      regions: ['ap', 'eu', 'us'],
      reason: 'HTTP 500 Internal Server Error',
      insight: {
        failureClass: 'server_error',
        dissent: [{ region: 'ap', saw: 'HTTP 500 Internal Server Error' }],
        changes: [],
      },
    });
  });

  test('uses only counted results of its last round', () => {
    const other = roundOf({}).id;
    const results = [stored('eu', 500, false), stored('us', 500, true, other)];
    expect(summarise(incidentStep('open', round), results).reason).toBe('no reason reported');
  });
});

describe('the message', () => {
  const opened = summarise(incidentStep('open', round), [stored('eu', 503)]);

  test('includes the reason, the regions and the evidence', () => {
    const step = incidentStep('open', round);
    const message = announcementOf(step, opened, opened, LINKS);
    const incident = `${URL_}/incidents/${round.id}`;
    expect(message).toMatchObject({
      type: 'incident.opened',
      incident: round.id,
      monitor: { id: 'checkout', name: 'The checkout', target: 'https://checkout.example/' },
      verdict: 'down',
      summary: 'The checkout is down: 2 of 3 regions agree',
      reason: 'HTTP 503 Service Unavailable',
      since: new Date(T0 + 50).toISOString(),
      regionsDown: ['eu', 'us'],
      links: {
        incident,
        evidence: `${incident}/evidence`,
        runbook: `${URL_}/runbooks/incident.down.md?incident=${round.id}&monitor=checkout`,
      },
      trace: { id: traceId(round.id) },
    });
    expect(message.verify).toContain('trustmonitor verify');
  });

  test('of a recovery repeats the original reason', () => {
    // One region abstains, and one is quarantined.
    const members = ['af', 'ap', 'eu', 'sa', 'us'].map((region) => ({ region, group: region }));
    const votes = { eu: 'up', us: 'up', ap: 'abstain', sa: 'up' } as const;
    const up = roundOf(votes, { verdict: 'up', members });
    const step = incidentStep('resolve', up);
    const message = announcementOf(step, summarise(step, []), opened, LINKS);
    expect(message).toMatchObject({
      type: 'incident.resolved',
      summary: 'The checkout is up again, confirmed from 3 of 5 regions',
      reason: 'HTTP 503 Service Unavailable',
      regionsDown: [],
    });
  });
});

describe('the message about the monitoring itself', () => {
  const alert = {
    sinceMs: T0,
    count: 40,
    monitors: Array.from({ length: 40 }, (_, i) => `m${i}`),
    silentRegions: ['eu', 'us'],
  } as const;

  test('counts the monitors, names a few, and lists silent regions', () => {
    const message = monitoringMessageOf(alert, T0 + 9, URL_);
    expect(message).toMatchObject({
      type: 'monitoring.unknown',
      unknown: 40,
      silentRegions: ['eu', 'us'],
      links: {
        agents: `${URL_}/regions`,
        runbook: `${URL_}/runbooks/monitoring.unknown.md`,
      },
    });
    expect(message.summary).toContain('40 monitors are unknown');
    expect(message.summary).toContain('no answer from eu, us');
    expect(message.monitors).toHaveLength(20);
  });
});
