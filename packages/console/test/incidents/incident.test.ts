/** The models of the incident and evidence pages, on a signed bundle. */
import { nobleVerifier, verifyBundle } from '@trustmonitor/evidence';
import type { Bundle, IncidentDetail, RoundDetail, RoundResource } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { incidentFixture } from '../../../evidence/test/fixture/incident.ts';
import { clustersOf, spanOf, ticksOf } from '../../src/model/incident-picture.ts';
import { leadInOf, roundsQuery } from '../../src/incidents/lead-in.ts';
import { matrixOf } from '../../src/incidents/matrix.ts';
import { shortReason } from '../../src/model/reason.ts';
import { readCheckpoint, readRecords } from '../../src/model/statement.ts';
import { FORGERIES, textOfBundle } from '../../src/evidence/tamper.ts';
import { milestonesOf, timelineOf, wasFoundOver } from '../../src/model/timeline.ts';
import { whatChanged } from '../../src/incidents/what-changed.ts';

const { bytes, net } = incidentFixture();
const bundle: Bundle = JSON.parse(new TextDecoder().decode(bytes));
const envelopes = [...bundle.chain, bundle.incident];
const stored = envelopes.map((envelope, i) => {
  const { predicate } = JSON.parse(atob(envelope.payload)) as {
    predicate: { step: 'open'; recordedAt: string };
  };
  const { step, recordedAt } = predicate;
  const log = {
    index: 17 + i,
    size: 40 + i,
    witnesses: ['net/eu-1', 'net/us-1'],
    cosignedAt: new Date(Date.parse(recordedAt) + 1_500).toISOString(),
  };
  return { digest: 'ab'.repeat(32), step, recordedAt, envelope, log };
});
const records = readRecords({ records: stored });
const [open] = records;

const verify = (text: string) =>
  verifyBundle(new TextEncoder().encode(text), net.root, { verifier: nobleVerifier });

describe('a forgery', () => {
  test('is the only change: an untouched bundle round-trips and verifies', () => {
    expect(textOfBundle(bundle)).toBe(new TextDecoder().decode(bytes).trimEnd());
    expect(verify(textOfBundle(bundle)).passed).toBe(true);
  });

  test.each(FORGERIES)('$id is detected', ({ apply }) => {
    const tampered = apply(bundle);
    expect(tampered).not.toBeNull();
    expect(tampered!.before).not.toBe(tampered!.after);
    const report = verify(textOfBundle(tampered!.bundle));
    const failed = report.checks.find(({ ok }) => !ok);
    expect([report.passed, report.malformed]).toEqual([false, false]);
    // A merely malformed file would demonstrate nothing.
    expect(failed?.code).not.toBe('bundle.format');
  });
});

describe('the timeline', () => {
  const round = open!.predicate.rounds[0]!;
  const at = (ms: number) => new Date(Date.parse(round.openedAt) + ms).toISOString();
  const result = (region: string, outcome: string, ms: number) => ({
    counted: true,
    receivedAt: at(ms),
    result: { region, outcome, failure: outcome === 'down' ? { detail: 'refused' } : null },
  });
  const results = [result('us', 'down', 90), result('eu', 'down', 40), result('ap', 'up', 10)];
  const incident = {
    timeline: [
      { at: at(3_600_000), type: 'noted', actor: 'ada', note: 'looked', public: false },
      { at: at(3_700_000), type: 'noted', actor: 'ada', note: 'fixed', public: true },
      {
        at: at(9_000_000),
        type: 'notified',
        channel: 'ops',
        message: 'incident.opened',
        state: 'delivered',
        attempts: 2,
        lastError: 'refused',
      },
    ],
  } as unknown as IncidentDetail;
  const rounds = [{ results } as unknown as RoundDetail];
  const events = timelineOf({ incident, records, rounds });

  const msTo = (kind: string, among: typeof events) =>
    milestonesOf(among, true).find((one) => one.kind === kind)?.event?.afterMs;

  test('has its milestones in the order of time, and the open ones last', () => {
    const times = milestonesOf(events, true).map(({ event }) => event?.afterMs ?? Infinity);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    expect(milestonesOf(events, true).slice(-2)).toMatchObject([
      { name: 'Notified' },
      { name: 'Acknowledged', event: undefined },
    ]);
  });

  test('loses the milestone of an acknowledgement that is taken back', () => {
    const timeline = [{ at: at(60_000), type: 'acknowledged', actor: 'ada' }];
    const all = timelineOf({
      incident: { ...incident, timeline } as IncidentDetail,
      records,
      rounds,
    });
    expect(msTo('acknowledged', all)).toBe(60_000 - 40);
    expect(milestonesOf(all, false).find(({ kind }) => kind === 'acknowledged')).toMatchObject({
      event: undefined,
    });
  });

  test('starts at the first down vote and measures from it', () => {
    expect(events[0]).toMatchObject({ afterMs: 0, kind: 'failed' });
    expect(events[0]?.title).toContain('eu');
    expect(events.map(({ at }) => at)).toEqual(events.map(({ at }) => at).toSorted());
    expect(msTo('record', events)).toBe(Date.parse(open!.recordedAt) - Date.parse(at(40)));
    expect(msTo('notified', events)).toBe(9_000_000 - 40);
  });

  test('dates a failure from a gap by its round, and not by its arrival', () => {
    const late = results.map((one) => ({ ...one, receivedAt: at(240_000) }));
    const delivered = [{ results: late, closedAt: at(90) } as unknown as RoundDetail];
    const [first] = timelineOf({ incident, records, rounds: delivered });
    expect(first).toMatchObject({ kind: 'failed', at: at(90) });
  });

  test('has both ends of an outage without records', () => {
    const times = { beganAt: at(0), endedAt: at(60_000), resolvedAt: at(60_000) };
    const found = { ...incident, ...times, unsigned: 'all' as const, alerts: [], timeline: [] };
    expect(timelineOf({ incident: found, records: [], rounds: [] })).toMatchObject([
      { kind: 'failed', afterMs: 0 },
      { kind: 'resolved', afterMs: 60_000 },
    ]);
    expect(wasFoundOver(found, [])).toBe(true);
  });

  test('distinguishes internal notes from public updates', () => {
    const notes = events.filter(({ kind }) => kind === 'note');
    expect(notes.map(({ title, detail }) => [title, detail])).toEqual([
      ['Note by ada', 'looked'],
      ['Status update by ada', 'fixed'],
    ]);
  });

  test('shows when each record was logged, and the time to the opening', () => {
    const seen = events.filter(({ kind }) => kind === 'witnessed');
    expect(seen[0]?.title).toBe('Evidence sealed (2 signatures)');
    expect(seen.at(-1)?.detail).toContain(`entry ${16 + records.length} of the log`);
    expect(seen).toHaveLength(records.length);
    expect(seen.length).toBeGreaterThan(1);
    expect(seen[0]?.detail).toContain('eu-1, us-1');
    expect(msTo('witnessed', events)).toBe(msTo('record', events)! + 1_500);
    const unseen = records.map((record) => ({ ...record, log: null }));
    expect(msTo('witnessed', timelineOf({ incident, records: unseen, rounds }))).toBeUndefined();
    // Older cosignatures have whole seconds only, which may precede the record.
    const early = { ...open!, log: { ...open!.log!, cosignedAt: round.openedAt } };
    const [clamped] = timelineOf({ incident, records: [early], rounds }).filter(
      ({ kind }) => kind === 'witnessed',
    );
    expect(clamped?.at).toBe(open!.recordedAt);
  });

  test('omits offsets once the votes have expired', () => {
    const later = timelineOf({ incident, records, rounds: [] });
    expect(later.every(({ afterMs }) => afterMs === null)).toBe(true);
    expect(msTo('record', later)).toBeNull();
  });

  test('shows a failed delivery as failed', () => {
    const [entry] = incident.timeline.slice(-1);
    const failed = { ...entry, state: 'given_up' } as IncidentDetail['timeline'][number];
    const shown = timelineOf({
      records,
      rounds,
      incident: { ...incident, timeline: [failed] },
    });
    expect(shown.at(-1)).toMatchObject({ kind: 'waiting', tone: 'down' });
    expect(shown.at(-1)?.detail).toContain('refused');
  });
});

test('reasons are shortened for lists', () => {
  for (const [reason, short] of [
    [
      'an unexpected 5xx status (expected status < 400, but the status was 500)',
      'HTTP 500 Internal Server Error',
    ],
    ['an unexpected 5xx status (expected status == 200, but the status was 599)', 'HTTP 599'],
    ['the connection was refused', 'Connection was refused'],
  ] as const) {
    expect(shortReason(reason)).toBe(short);
  }
});

describe('the incident chart', () => {
  const minute = 60_000;

  test('adds margins but never extends into the future', () => {
    expect(spanOf(100 * minute, null, 110 * minute)).toEqual({
      fromMs: 88 * minute,
      toMs: 110 * minute,
      step: '1m',
    });
    const { fromMs, toMs, step } = spanOf(0, 1_000 * minute, 9_000 * minute);
    expect([fromMs, toMs, step]).toEqual([-360 * minute, 1_360 * minute, '1h']);
  });

  test('limits ticks to the span and the available width', () => {
    const ticks = ticksOf({ fromMs: minute, toMs: 62 * minute }, 5);
    expect(ticks.map((at) => at / minute)).toEqual([15, 30, 45, 60]);
  });

  test('merges overlapping markers', () => {
    const flag = (atMs: number) => ({ atMs, kind: 'note' as const, words: String(atMs) });
    const clusters = clustersOf([flag(0), flag(9), flag(30)], (atMs) => atMs, 18);
    expect(clusters.map(({ x, flags }) => [x, flags.length])).toEqual([
      [0, 2],
      [30, 1],
    ]);
  });
});

test('changes are shown for one region, and only the differences', () => {
  const vote = (region: string, outcome: string, status: number) => ({
    result: {
      region,
      outcome,
      final: true,
      phases: { totalUs: 5_000 },
      selfCheck: { loopDelayUs: 0 },
      response: { status, headers: { server: 'nginx' }, redirects: [], certificates: [] },
    },
  });
  const round = (...results: object[]) => ({ results }) as unknown as RoundDetail;
  const good = round(vote('us', 'up', 200));
  const bad = round(vote('eu', 'down', 502), vote('us', 'down', 500));
  expect(whatChanged(good, bad)).toMatchObject({
    region: 'us',
    changes: [{ name: 'Status', before: '200', after: '500' }],
  });
  expect(whatChanged(null, bad)).toMatchObject({ region: 'eu', changes: [] });
  expect(whatChanged(good, good)).toBeNull();
});

describe('the vote matrix', () => {
  test('keeps every round behind a record, and distinguishes no response from not asked', () => {
    const { rounds, members } = open!.predicate;
    const listed = Array.from({ length: 40 }, (_, i) => ({
      id: `other-${i}`,
      openedAt: new Date(Date.parse(rounds[0]!.openedAt) + 60_000 * (i + 1)).toISOString(),
      verdict: 'down',
      votes: [],
      members: [members[0]!],
    })) as unknown as RoundResource[];
    const { rounds: shown, rows } = matrixOf(records, listed, 10);
    expect(shown.filter(({ isRecorded }) => isRecorded).length).toBeGreaterThanOrEqual(
      rounds.length,
    );
    expect(shown.some(({ id }) => id === 'other-39')).toBe(true);
    expect(shown.map(({ openedAt }) => openedAt)).toEqual(
      shown.map(({ openedAt }) => openedAt).toSorted(),
    );
    const other = shown.findIndex(({ id }) => id === 'other-39');
    const asked = rows.find(({ region }) => region === members[0]!.region);
    const notAsked = rows.find(({ region }) => region !== members[0]!.region);
    expect([asked?.votes[other], notAsked?.votes[other]]).toEqual([null, undefined]);
  });
});

test('cosignatures are read from a checkpoint, and none from invalid text', () => {
  const seconds = 1_795_267_449;
  const raw = new Uint8Array(76);
  new DataView(raw.buffer).setBigUint64(4, BigInt(seconds));
  const signature = btoa(String.fromCodePoint(...raw));
  const note = `net/log\n18\nroot=\n\n— net/log AAAA\n— net/eu-1 ${signature}\n`;
  expect(readCheckpoint(note)).toEqual({
    origin: 'net/log',
    size: 18,
    root: 'root=',
    cosignatures: [{ witness: 'net/eu-1', atMs: seconds * 1_000 }],
  });
  expect(() => readCheckpoint('')).toThrow('line 2');
  const cut = note.replace(signature, 'no*base64');
  expect(() => readCheckpoint(cut)).toThrow('line 6, by net/eu-1, is not base64');
});

test('the error for an unreadable record names it', () => {
  const [first] = stored;
  for (const payload of ['*', btoa('{"predicate"'), btoa('{}')]) {
    const envelope = { ...first!.envelope, payload };
    expect(() => readRecords({ records: [first!, { ...first!, envelope }] })).toThrow(
      `record 2 of 2 (open, sha256 abababababab…) cannot be read: `,
    );
  }
});

describe('the rounds of an incident', () => {
  const times = { openedAt: '2026-05-01T10:00:20.000Z', resolvedAt: '2026-05-01T11:00:00.000Z' };
  const opening = open!.predicate.rounds[0]!.openedAt;

  test('are queried by its time range', () => {
    const asked = (query: string | null) => {
      const { pathname, searchParams } = new URL(query ?? '', 'http://x');
      return [pathname, Object.fromEntries(searchParams)];
    };
    const path = '/v1/monitors/shop/rounds';
    const about = { monitor: 'shop', ...times };
    expect(asked(roundsQuery.during(about, records, 24))).toEqual([
      path,
      { from: opening, to: '2026-05-01T11:00:00.001Z', limit: '24' },
    ]);
    expect(asked(roundsQuery.during({ ...about, resolvedAt: null }, [], 24))).toEqual([
      path,
      { from: times.openedAt, limit: '24' },
    ]);
    expect(asked(roundsQuery.before('shop', records, 24))).toEqual([
      path,
      { to: opening, limit: '24' },
    ]);
    expect(roundsQuery.before('shop', [], 24)).toBeNull();
  });

  test('start at the first failure, even if no record names it', () => {
    const of = (pattern: string) =>
      Array.from(pattern, (letter, i) => ({
        id: `${i}`,
        openedAt: new Date(Date.parse(opening) - (99 - i) * 1_000).toISOString(),
        verdict: letter === 'u' || letter === 'v' ? 'up' : letter === 'd' ? 'down' : 'partial',
        votes: [{ region: 'eu', vote: letter === 'u' ? 'up' : 'down' }],
      })) as unknown as RoundResource[];
    const leadIn = (pattern: string, max = 24) =>
      leadInOf(of(pattern).toReversed(), max).map(({ id }) => id);
    expect(leadIn('pudpd')).toEqual(['2', '3', '4']);
    expect(leadIn('dvp')).toEqual(['2']);
    expect(leadIn('ddu')).toEqual([]);
    expect(leadIn('')).toEqual([]);
    // The run covers all retained rounds.
    expect(leadIn('pd')).toEqual(['0', '1']);
    // A failure older than all loaded rounds is not this incident's lead-in.
    expect(leadIn('pppp', 4)).toEqual([]);
  });
});
