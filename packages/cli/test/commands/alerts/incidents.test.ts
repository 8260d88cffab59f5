/** `trustmonitor incidents`: list, show, acknowledge, add notes and resolve. */
import { describe, expect, test } from 'vitest';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { page, problem, tmWith, type Asked } from '../../support/fake-api.ts';

const ID = '01900000-0000-7000-8000-000000000001';

const INCIDENT = {
  id: ID,
  monitor: 'shop',
  monitorName: 'Shop',
  target: 'https://shop.example',
  state: 'open',
  verdict: 'down',
  kind: 'down',
  openedAt: '2026-01-31T12:00:00.000Z',
  resolvedAt: null,
  beganAt: '2026-01-31T12:00:00.000Z',
  endedAt: null,
  regionsDown: ['eu-west', 'us-east'],
  regions: ['ap-south', 'eu-west', 'us-east'],
  reason: 'HTTP 500 Internal Server Error',
  acknowledged: null,
};

describe('incidents', () => {
  test('are printed as a table', async () => {
    const { stdout, stderr, code } = await tmWith(['incidents'], () => page(INCIDENT));
    const [header, row] = stdout.split('\n');
    expect([code, stderr]).toEqual([0, '']);
    expect(header).toMatch(/^INCIDENT +MONITOR +STATE +BEGAN +LASTED +SEEN BY +REASON$/);
    expect(row).toMatch(
      /shop +open: down +2026-01-31 12:00:00Z .* 2 of 3 +HTTP 500 Internal Server Error$/,
    );
  });

  test('lasted as long as their outage', async () => {
    const at = '2026-01-31T12:02:10.000Z';
    const over = { state: 'resolved', resolvedAt: at, endedAt: at, outageMs: 115_000 };
    const { stdout } = await tmWith(['incidents'], () => page({ ...INCIDENT, ...over }));
    expect(stdout).toContain(' 1 min 55 s ');
  });

  test('are printed as JSON without colours', async () => {
    const { stdout } = await tmWith(['incidents', '--json'], () => page(INCIDENT), {
      stdoutIsTerminal: true,
    });
    expect(JSON.parse(stdout)).toEqual([INCIDENT]);
  });

  test('are an empty list in JSON, and otherwise a message on stderr', async () => {
    expect(await tmWith(['incidents', '--json'], () => page())).toMatchObject({ stdout: '[]\n' });
    expect(await tmWith(['incidents'], () => page())).toMatchObject({
      stdout: '',
      stderr: 'No incidents so far.\n',
    });
  });

  test('can be filtered to open ones', async () => {
    const { asked } = await tmWith(['incidents', '--open', '-n', '3'], () => page(INCIDENT));
    expect(asked[0]?.url).toBe('/v1/incidents?state=open&limit=3');
  });

  test('are coloured on a terminal unless NO_COLOR is set', async () => {
    const onTerminal = { stdoutIsTerminal: true };
    const coloured = await tmWith(['incidents'], () => page(INCIDENT), onTerminal);
    expect(coloured.stdout).toContain('\u001B[31mopen: down\u001B[39m');
    const plain = await tmWith(['incidents'], () => page(INCIDENT), {
      ...onTerminal,
      env: { NO_COLOR: '1' },
    });
    expect(plain.stdout).not.toContain('\u001B');
  });

  test('are shown individually, with options after `show`', async () => {
    const records = [{ digest: 'ab'.repeat(32), step: 'open', recordedAt: INCIDENT.openedAt }];
    const envelope = {
      payloadType: 'application/vnd.in-toto+json',
      payload: 'e30=',
      signatures: [{ keyid: 'k', sig: 'AAAA' }],
    };
    const detail = {
      ...INCIDENT,
      records: records.map((record) => ({ ...record, envelope, log: null })),
      timeline: [],
      alerts: [
        {
          channel: 'ops',
          firstToldAt: null,
          lastToldAt: null,
          held: { kind: 'silence', why: 'we move', by: ID, until: '2026-01-31T14:00:00.000Z' },
        },
      ],
      warnings: [{ region: 'eu-west', code: 'address_slow', detail: '192.0.2.9 waited' }],
    };
    const answer = ({ url }: Asked) =>
      url.startsWith('/v1/incidents?') ? page(INCIDENT) : { body: detail };
    const shown = await tmWith(['incidents', 'show', 'latest'], answer);
    expect(shown.stdout).toContain('eu-west  warning address_slow: 192.0.2.9 waited');
    expect(shown.stdout).toContain('Seen by   2 of 3 regions: eu-west, us-east');
    expect(shown.stdout).toMatch(/ops +not notified +silence: we move, until 2026-01-31 14:00:00Z/);
    const asJson = await tmWith(['incidents', 'show', ID, '--json'], answer);
    expect(JSON.parse(asJson.stdout)).toEqual(detail);
  });

  test('are acknowledged, with a note or without', async () => {
    const ack = {
      id: ID,
      kind: 'ack',
      actor: 'ann',
      at: '2026-01-31T12:00:00.000Z',
      note: null,
      public: false,
    };
    const ran = await tmWith(['incidents', 'ack', ID, '--note', 'on it'], () => ({ body: ack }));
    expect(ran.asked[0]).toMatchObject({ method: 'POST', url: `/v1/incidents/${ID}/ack` });
    expect(ran.asked[0]?.body).toEqual({ note: 'on it' });
    expect(ran).toMatchObject({ code: 0, stderr: expect.stringContaining('ann') as string });
    const bare = await tmWith(['incidents', 'ack', ID], () => ({ body: ack }));
    expect(bare.asked[0]?.body).toEqual({});
  });

  test('are escalated, and the answer says to whom', async () => {
    const ran = await tmWith(['incidents', 'escalate', ID], () => ({
      body: { to: ['Ben', 'ops'] },
    }));
    expect(ran.asked[0]).toMatchObject({ method: 'POST', url: `/v1/incidents/${ID}/escalate` });
    expect(ran.stderr).toContain('is escalated to Ben, ops.');
  });

  test.each([[], ['--public']])(
    'take notes, which are public only on request: %j',
    async (...options) => {
      const isPublic = options.length > 0;
      const note = {
        id: ID,
        kind: 'note',
        actor: 'ann',
        at: '2026-01-31T12:00:00.000Z',
        note: 'mended',
        public: isPublic,
      };
      const ran = await tmWith(['incidents', 'note', ID, 'mended', ...options], () => ({
        body: note,
      }));
      expect(ran.asked[0]).toMatchObject({ method: 'POST', url: `/v1/incidents/${ID}/notes` });
      expect(ran.asked[0]?.body).toEqual({ note: 'mended', public: isPublic });
      expect(ran.stderr.includes('public status pages')).toBe(isPublic);
    },
  );

  test('are resolved manually, and only with a reason', async () => {
    const silent = await tmWith(['incidents', 'resolve', ID], () => ({ body: INCIDENT }));
    expect(silent).toMatchObject({ code: EXIT.usage, asked: [] });
    expect(silent.stderr).toContain('--reason');
    const args = ['incidents', 'resolve', ID, '--reason', 'retired'];
    const ran = await tmWith(args, () => ({ body: INCIDENT }));
    expect(ran.asked[0]).toMatchObject({ method: 'POST', url: `/v1/incidents/${ID}/resolve` });
    expect(ran.asked[0]?.body).toEqual({ reason: 'retired' });
    const again = await tmWith(args, () => problem(409, 'incident.resolved'));
    expect(again.code).toBe(EXIT.failed);
  });
});

test.each([
  [['ack', ID, '--incident-group'], 'ack', { group: true }],
  [['unack', ID, '--incident-group'], 'ack?group=true', undefined],
  [['escalate', ID, '--incident-group'], 'escalate?group=true', undefined],
  [['merge', ID, ID, ID], 'merge', { incidents: [ID, ID] }],
  [['split', ID], 'split', undefined],
])('incidents %j acts on the group', async (words, path, body) => {
  const { asked } = await tmWith(['incidents', ...words], () => page());
  expect(asked[0]).toMatchObject({ url: `/v1/incidents/${ID}/${path}`, ...(body && { body }) });
});
