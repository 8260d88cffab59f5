import { expect, test } from 'vitest';
import { tellCause } from '../../src/incidents/tell-cause.ts';
import { CLOCK } from '../../src/model/words.ts';

test('the cause quotes the server once, also where an earlier release stored it', () => {
  const says = (field: string) => ({
    region: 'eu',
    code: 'http_says',
    detail: `/ says ${field}`,
    values: { fields: [field] },
  });
  const reason = 'HTTP 503 Service Unavailable';
  const openedAt = '2027-01-04T09:07:00.000Z';
  const findings = [says('error: pool exhausted'), says('cache: cold')];
  for (const quote of ['"', '`']) {
    const cause = `The server says ${quote}error: pool exhausted${quote} in eu`;
    expect(tellCause({ openedAt, reason, cause, findings })).toEqual({
      sentence: 'The server says “error: pool exhausted” in eu',
      findings: findings.slice(1),
    });
  }
  expect(tellCause({ openedAt, reason, cause: null, findings })).toEqual({
    sentence: null,
    findings,
  });
  const users = { region: null, code: 'users_affected', detail: 'Users are affected', values: {} };
  expect(tellCause({ openedAt, reason, findings: [users] }).findings).toEqual([]);
  const blamed = 'Likely the deployment of shop v2 at 09:06 UTC';
  const deployed = { region: null, code: 'deployment', detail: 'shop v2 was deployed', values: {} };
  const cause = `${blamed}: ${reason} in all regions`;
  expect(tellCause({ openedAt, reason, cause, findings: [deployed] })).toEqual({
    sentence: blamed.replace('09:06 UTC', CLOCK.format(Date.parse('2027-01-04T09:06Z'))),
    findings: [],
  });
});

test('only the release that was running is named, with its time', () => {
  const [before, at] = ['2027-01-04T08:41:00.000Z', '2027-01-04T08:55:00.000Z'];
  const findings = Object.entries({ v1: before, v2: at }).map(([version, time]) => ({
    region: null,
    code: 'deployment',
    detail: `shop ${version} was deployed`,
    values: { at: [time] },
  }));
  const told = (cause: string | null) =>
    tellCause({ openedAt: '2027-01-04T09:07:00.000Z', reason: 'HTTP 503', cause, findings })
      .findings;
  expect(told('Likely the deployment of shop v2 at 08:55 UTC')).toEqual([]);
  expect(told(null)).toMatchObject([
    { detail: `shop v2 was deployed at ${CLOCK.format(Date.parse(at))}` },
  ]);
});
