/** Gatus settings other than conditions. */
import { expect, test } from 'vitest';
import { importGatus } from '../../src/index.ts';

const CONFIG = `
alerting:
  slack:
    webhook-url: https://hooks.example/all
    default-alert: { failure-threshold: 5, minimum-reminder-interval: 1h }
    overrides: [{ group: Core, webhook-url: https://hooks.example/core }]
  gotify: { server-url: https://push.example, token: abc }
  signal: { number: 1 }
maintenance: { start: 23:30, duration: 1h, timezone: Europe/Berlin, every: [Saturday, Sunday] }
`;

const ENDPOINTS = `
endpoints:
  - name: 1.10
    group: Core
    url: https://a.example/$$\{X}?p=$PAGE
    enabled: no
    interval: \${EVERY}
    headers: { X-Version: 1.10, X-Code: 0042, X-Price: 5$$ }
    client: { insecure: yes }
    alerts: [{ type: slack }, { type: gotify, failure-threshold: 2, send-on-resolved: on }]
    conditions: ['[BODY].version == \${VERSION}', '[STATUS] == \${CODE}', '[STATUS] < 300']
    maintenance-windows: [{ start: 02:05, duration: 30m }]
  - name: Quiet
    url: tcp://b.example:1
    alerts: [{ type: slack, provider-override: { title: x } }, { type: signal }]
    conditions: ['[RESPONSE_TIME] < 500']
  - { name: Shell, url: 'ssh://c.example', ssh: { username: x }, conditions: ['[STATUS] == 0'] }
`;

test('merges the files of a folder as Gatus does', () => {
  const files = [
    { file: 'global.yaml', text: CONFIG },
    { file: 'endpoints.yaml', text: ENDPOINTS },
  ];
  const { monitors, channels, maintenance, notes } = importGatus(files);
  expect(channels).toEqual([
    { id: 'slack', type: 'slack', url: 'https://hooks.example/all' },
    { id: 'slack-core', type: 'slack', url: 'https://hooks.example/core' },
    { id: 'gotify', type: 'gotify', url: 'https://push.example', token: 'abc' },
  ]);
  const window = { duration: '1h', timezone: 'Europe/Berlin', reason: 'Planned maintenance' };
  expect(maintenance).toEqual([
    { id: 'maintenance', selector: {}, cron: '30 23 * * 6,0', ...window },
  ]);
  expect(monitors).toMatchObject([
    {
      name: '1.10',
      enabled: false,
      interval: '1m',
      url: 'https://a.example/$${X}?p=${PAGE}',
      http: {
        headers: { 'x-version': '1.10', 'x-code': '0042', 'x-price': '5$' },
        tls: { verify: false },
      },
      confirm: { rounds: 2, after: '1m' },
      alerts: [
        { notify: 'slack-core', after: '3m', remindEvery: '1h', onResolve: false },
        { notify: 'gotify', onResolve: true },
      ],
      assertions: ['json($.version) matches "^\\\\Q${VERSION}\\\\E$"', 'status < 300'],
      maintenance: [{ cron: '5 2 * * *', duration: '30m' }],
    },
    { name: 'Quiet', alerts: [{ notify: 'slack' }], confirm: { rounds: 5, after: '4m' } },
    { name: 'Shell', type: 'tcp', port: 22 },
  ]);
  const messages = notes.map(({ where, what }) => `${where}: ${what}`);
  for (const part of [
    /^global\.yaml:3:3: alerting\.signal was left out/,
    /^endpoints\.yaml:3:5 1\.10: interval \$\{EVERY\} is not a duration: using 1m$/,
    /1\.10: "\[STATUS\] == \$\{CODE\}" was left out: it compares with a variable/,
    /Quiet: alerts\[0\]\.provider-override\.title was left out/,
    /Quiet: does not notify by signal: there is no such channel/,
    /Quiet: may be up in Gatus while nothing answers/,
    /Shell: "\[STATUS\] == 0" was left out: no command is run over SSH/,
  ]) {
    expect(messages).toContainEqual(expect.stringMatching(part));
  }
});
