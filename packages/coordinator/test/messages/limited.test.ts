/** What a client's channel gets of the words of a job or a server. */
import { expect, test } from 'vitest';
import { limitAlert } from '../../src/messages/limited.ts';
import { incidentMessage } from '../support/messages.ts';

const limit = (changes: Parameters<typeof incidentMessage>[0]) =>
  limitAlert(incidentMessage(changes), () => true);

test.each(['10.9.8.7', '192.168.0.12', 'db.internal', 'NAS.office.lan', 'fd12:3456::1'])(
  'the private host %s is masked wherever it is quoted',
  (host) => {
    const said = `no route to ${host}.`;
    const limited = limit({
      summary: `Shop is down: ${said}`,
      reason: said,
      serverSays: `postgres://[secret]@${host}/shop`,
      changes: [said],
      dissent: [{ region: 'eu', saw: said }],
    });
    expect(JSON.stringify(limited)).not.toContain(host);
    expect(limited).toMatchObject({ reason: 'no route to [internal].' });
  },
);

test('public hosts, versions and the monitor’s own address stay', () => {
  const monitor = { ...incidentMessage().monitor, target: 'http://10.0.0.12:8080/' };
  const reason = 'nginx/1.27.3 at 10.0.0.12:8080 asked pay.example, 203.0.113.7 and 10.0.0.1';
  expect(limit({ monitor, reason })).toMatchObject({
    monitor: { target: monitor.target },
    reason: reason.replace(/10\.0\.0\.1$/, '[internal]'),
  });
});
