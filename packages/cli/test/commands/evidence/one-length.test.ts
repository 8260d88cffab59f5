/**
 * One outage has one length. Scripts of outages, edits, pauses, resolutions, corrections and composites are drawn, and
 * played around a gap. Every surface is then held against the script's own truth. The short run plays only a few examples.
 */
import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readProof, timeOf, type Proof } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  describeUnsigned,
  formatSpan,
  outageLength,
  type Envelope,
  type IncidentDetail,
  type IncidentResource,
  type RootFile,
  type SloResource,
} from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { tm } from '../../support/harness.ts';
import { testNetwork, THREE } from '../../../../coordinator/test/support/network.ts';
import { startReceiver } from '../../../../coordinator/test/support/receiver.ts';
import { StandingAgent } from '../../../../coordinator/test/support/standing-agent.ts';
import { findChromium, startChromium } from '../../../../../test/support/chromium.ts';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { EXAMPLES, QUICK, SHOWN } from '../../support/gap-examples.ts';
import { INTERVAL_MS, Play, REASON, type Fault } from '../../support/gap-play.ts';
import { ACTION_S, CLOSING_S, drawScript, GAP_S, listOutages } from '../../support/gap-script.ts';
import { readLengths, readPdf } from '../../support/printed-lengths.ts';

const DRAWN = 24;
/** Surfaces round to seconds, and a round's id is a moment older than the round. */
const SAME_MS = 1_500;

const hasPoppler = spawnSync('pdftotext', ['-v']).error === undefined;
const chromium = findChromium();
const network = await testNetwork(THREE, { movesClock: true, hasLog: true });
const receiver = await startReceiver();
afterAll(() => receiver.close());
const agents = network.agents.map((one) => new StandingAgent(one));
const root = JSON.parse(await readFile(network.keys.rootFile, 'utf8')) as RootFile;

beforeAll(async () => {
  await network.start();
  const body = { id: 'ops', type: 'webhook', url: `${receiver.url}/ops` };
  expect((await network.api.call('PUT', '/v1/channels/ops', { body })).status).toBe(200);
});

interface Sent {
  readonly type: string;
  readonly summary: string;
  readonly incident?: string;
  readonly monitor?: { readonly id: string };
  readonly outageMs?: number;
  readonly verdictNow?: string;
  readonly findings?: {
    readonly outages: { monitor: string; since: string; until: string; isCorrection?: true }[];
  };
  readonly queuedAtMs: number;
}

async function listSent(): Promise<Sent[]> {
  const rows = await network.sql.rows<{ one: Sent; at: Date }>(
    `select one, created_at as at from outbox, jsonb_array_elements(coalesce(payload -> 'alerts', jsonb_build_array(payload))) as one
      where channel = 'ops' order by number`,
  );
  return rows.map(({ one, at }) => ({ ...one, queuedAtMs: at.getTime() }));
}

function expectNear(what: string, found: number | undefined, wanted: number, withinMs = SAME_MS) {
  const message = `${what} is ${found}, and should be ${wanted}`;
  expect.soft(Math.abs((found ?? NaN) - wanted), message).toBeLessThanOrEqual(withinMs);
}

function verify(file: Uint8Array): NonNullable<Proof['answer']> {
  const { answer, report } = readProof(
    file,
    { known: root, offered: [] },
    { verifier: nodeVerifier },
  );
  expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
  return answer!;
}

async function audit(...args: string[]) {
  const all = ['log', 'audit', ...args, '--root', network.keys.rootFile, '--url', network.api.url];
  return tm(all, { env: { TM_TOKEN: await network.token() } });
}

const measure = (incident: IncidentResource): number => outageLength(incident, 0);
const sum = (all: readonly number[]): number => all.reduce((a, b) => a + b, 0);

describe.each<Fault>(isLongRun ? ['stopped', 'cut-off'] : ['stopped'])(
  'a server that is %s',
  async (fault) => {
    const all = isLongRun
      ? [...EXAMPLES[fault], ...(await fc.sample(drawScript(fault === 'cut-off'), DRAWN))]
      : QUICK;
    const scripts = new Map(all.map((one, i) => [`${fault}-${i}`, one]));
    const play = new Play(network, agents, fault, scripts);
    const download = (path: string): Promise<Buffer> =>
      play.passUntil(path, async () => {
        const headers = { authorization: `Bearer ${await network.token()}` };
        const answer = await fetch(network.api.url + path, { headers });
        const bytes = Buffer.from(await answer.arrayBuffer());
        expect([200, 409], bytes.toString()).toContain(answer.status);
        return answer.ok && bytes;
      });
    const fetchText = async (path: string): Promise<string> => (await download(path)).toString();
    const listIncidents = async (id: string) =>
      (await network.api.incidents(id)).data.toSorted((a, b) => a.beganAt.localeCompare(b.beganAt));
    const readSpentMs = async (id: string) =>
      (await network.api.get<SloResource>(`/v1/slos/monitor:${id}`)).indicators[0]?.budget.spentMs;

    beforeAll(() => play.run());
    afterAll(() => network.api.pauseAll());

    describe.each([...scripts])('%s %j', (id, script) => {
      const truth = listOutages(script);
      const list = () => listIncidents(id);
      // A partial outage is no downtime.
      const totalMs = async () =>
        sum((await list()).slice(script.beginsPartly ? 1 : 0).map(measure));

      test('the API has one incident for each outage', async () => {
        const incidents = await list();
        expect(incidents).toHaveLength(truth.length);
        // A check sees a change within an interval, and its verdict stands for two. A live composite waits for a confirmation.
        const withinMs = 2 * INTERVAL_MS + play.lostMs;
        for (const [i, one] of incidents.entries()) {
          const [fromMs, toMs] = [Date.parse(one.beganAt), Date.parse(one.endedAt!)];
          expectNear('its start', fromMs, play.at(truth[i]![0]), withinMs);
          expectNear('its end', toMs, play.at(truth[i]![1]), withinMs);
          expectNear('its length', measure(one), toMs - fromMs);
        }
      });

      test('messages give each length, and no all-clear while checks fail', async () => {
        const sent = await listSent();
        const found = sent.flatMap(({ findings }) => findings?.outages ?? []);
        for (const one of await list()) {
          const own = sent.filter(({ incident }) => incident === one.id);
          const end = own.find(({ type }) => type === 'incident.resolved');
          const named = found.find(
            ({ monitor, since }) =>
              monitor === id && Math.abs(Date.parse(since) - Date.parse(one.beganAt)) < SAME_MS,
          );
          // A closing was notified at its time, and the message about the gap corrects it.
          const isClosed = end !== undefined && /resolved manually|is closed/.test(end.summary);
          if (end === undefined || isClosed) {
            const lengthMs = named && Date.parse(named.until) - Date.parse(named.since);
            expectNear('the length in the message about the gap', lengthMs, measure(one));
            if (Math.abs((end?.outageMs ?? measure(one)) - measure(one)) > SAME_MS)
              expect.soft(named?.isCorrection, 'it corrects the closing').toBe(true);
            continue;
          }
          expectNear('the length in the recovery', end.outageMs, measure(one));
          if (play.see(id, end.queuedAtMs) === 'down')
            expect
              .soft([end.verdictNow, end.summary])
              .toEqual(['down', expect.stringMatching(/down again/)]);
        }
        const noise = sent.filter(
          ({ monitor, summary }) => monitor?.id === id && /no verdict/.test(summary),
        );
        expect(noise).toEqual([]);
      });

      test('the status page and the SLO have the same times', async () => {
        const page = JSON.parse(await fetchText(`/status/${id}/api/v2/incidents.json`)) as {
          incidents: { started_at: string; resolved_at: string }[];
        };
        expect(page.incidents.map((one) => [one.started_at, one.resolved_at]).toSorted()).toEqual(
          (await list()).map((one) => [one.beganAt, one.endedAt]),
        );
        expectNear('the spent budget', await readSpentMs(id), await totalMs());
      });

      test('evidence and verify prove that length, or the incident says what is unsigned', async () => {
        for (const [i, one] of (await list()).entries()) {
          const [fromS, toS] = truth[i]!;
          const isCutShort = fromS > 0 && toS === ACTION_S;
          const isWithin = script.isComposite && fromS > 0 && toS < GAP_S;
          if (isCutShort || isWithin) {
            const { status, text } = await network.api.call(
              'GET',
              `/v1/incidents/${one.id}/evidence`,
            );
            expect([one.unsigned, status, text]).toEqual([
              'all',
              404,
              expect.stringContaining('gap'),
            ]);
            continue;
          }
          const [outage] = verify(await download(`/v1/incidents/${one.id}/evidence`)).outages;
          // A closing is dated by its record, so that chain cannot begin again.
          if (script.action?.endsWith('-late') === true && toS === CLOSING_S) {
            expect(one.unsigned).toBe('start');
            expect(outage!.gap).toContain(`${timeOf(one.beganAt)} UTC. This file does not prove`);
            continue;
          }
          if (!script.isComposite) expect.soft(one.unsigned).toBeUndefined();
          expectNear('the proven start', Date.parse(outage!.beganAt), Date.parse(one.beganAt));
          expectNear('the proven length', outage!.downMs + outage!.partialMs, measure(one));

          const early = play.earlyEvidence.get(one.id);
          const [then] = early === undefined ? [] : verify(early).outages;
          const hasMoved =
            then !== undefined &&
            (then.beganAt !== outage!.beganAt ||
              (then.endedAt ?? outage!.endedAt) !== outage!.endedAt);
          if (hasMoved) expect.soft(then.gap).toMatch(/still to come/);
        }
      });

      if (script.action?.startsWith('resolve') === true)
        test('the reason of a resolution by hand stays signed', async () => {
          const [first] = await list();
          const { chain, incident } = JSON.parse(
            await fetchText(`/v1/incidents/${first!.id}/evidence`),
          ) as { chain: Envelope[]; incident: Envelope };
          const signed = [...chain, incident].map(({ payload }) => atob(payload));
          expect(signed.join()).toContain(REASON);
        });

      // A PDF takes seconds, and the examples have each kind of incident.
      if (EXAMPLES[fault].includes(script))
        test.skipIf(because('needs poppler-utils', !hasPoppler))(
          'the PDFs print those times',
          { tags: script === SHOWN ? 'scenario' : 'long' },
          async () => {
            const report = readPdf(
              await download(`/v1/monitors/${id}/report?${play.period}&format=pdf`),
            );
            for (const one of await list()) {
              if (one.unsigned) expect.soft(report).toContain(describeUnsigned(one.unsigned));
              const printed = readLengths(
                /Outages Began.*About these figures/.exec(report)?.[0] ?? '',
                ' %',
              );
              expect
                .soft(
                  printed.some((ms) => Math.abs(ms - measure(one)) <= SAME_MS),
                  report,
                )
                .toBe(true);
              if (one.unsigned === 'all') continue;
              const pdf = await download(`/v1/incidents/${one.id}/evidence?format=pdf`);
              const {
                period,
                gap = '',
                downMs,
                partialMs,
              } = verify(await download(`/v1/incidents/${one.id}/evidence`)).outages[0]!;
              for (const words of [period, gap, formatSpan(downMs || partialMs)])
                expect.soft(readPdf(pdf)).toContain(words);
            }
          },
        );

      test('the report lists each outage, and its audit agrees', async () => {
        const text = await fetchText(`/v1/monitors/${id}/report?${play.period}`);
        expectNear(
          'the signed downtime',
          verify(Buffer.from(text)).uptime?.downMs,
          await totalMs(),
        );
        const html = await fetchText(`/v1/reports/preview?monitor=${id}&${play.period}`);
        const table = /<table class="outages">.*<\/table>/s.exec(html)?.[0] ?? '';
        const lengthsMs = readLengths(table, '<td class="number">%<');
        const incidents = await list();
        expect.soft(lengthsMs).toHaveLength(incidents.length);
        for (const [i, one] of incidents.entries())
          expectNear('the length in the document', lengthsMs[i], measure(one));
        const listed = verify(Buffer.from(text)).outages.map(({ incident }) => incident);
        const rows = table.split('<tr').filter((row) => row.includes('<td class="number">'));
        for (const [i, { id: incident, unsigned }] of incidents.entries()) {
          if (unsigned) expect.soft(rows[i]).toContain(describeUnsigned(unsigned));
          if (unsigned !== 'all' && !listed.includes(incident))
            expect.soft(rows[i]).toContain(`ask for the evidence of incident ${incident}`);
        }
        const file = join(network.keys.folder, `${id}.json`);
        await writeFile(file, text);
        const { stdout, stderr } = await audit('--report', file);
        expect(stdout, stderr).toContain('AGREES');
        if (!script.isComposite || !EXAMPLES[fault].includes(script)) return;
        expect.soft(stdout).not.toContain('too brief');
        // Votes show only roughly when a live composite went down.
        if (truth.some(([fromS]) => fromS < 0)) return;
        const [, minutes = 0, seconds = 0] =
          /^Recomputed .*, (?:(\d+)m)?(?:(\d+)s)? down/m.exec(stdout) ?? [];
        const recomputedMs = (Number(minutes) * 60 + Number(seconds)) * 1_000;
        expectNear('the recomputed downtime', recomputedMs, await totalMs());
      });

      if (script.isComposite)
        test("each incident and its evidence name no other of the member's than its own", async () => {
          const theirs = await listIncidents(`${id}-member`);
          for (const [i, one] of (await list()).entries()) {
            const detail = await network.api.get<IncidentDetail>(`/v1/incidents/${one.id}`);
            expect.soft(detail.memberIncidents?.map((each) => each.id)).toEqual([theirs[i]!.id]);
            if (one.unsigned === 'all') continue;
            const file = await download(`/v1/incidents/${one.id}/evidence`);
            const proof = readProof(file, { known: root, offered: [] }, { verifier: nodeVerifier });
            const named = /It rests on [^"]*/.exec(JSON.stringify(proof))?.[0];
            // A vote from after the gap came before the member's results.
            const isDuring = truth[i]![0] > 0 && truth[i]![0] < GAP_S;
            expect.soft(named).toContain(isDuring ? `: ${id}-member.` : theirs[i]!.id);
          }
        });

      if (script.isComposite)
        test("the monitor's audit ends each signed incident when the API does", async () => {
          const { stdout } = await audit('--monitor', id, '--json');
          const { monitor } = JSON.parse(stdout) as {
            monitor: { incidents: { resolvedAt: string }[] };
          };
          const signed = (await list()).filter(({ unsigned }) => unsigned !== 'all');
          expect(monitor.incidents.map(({ resolvedAt }) => resolvedAt).toSorted()).toEqual(
            signed.map(({ resolvedAt }) => resolvedAt),
          );
        });

      if (!script.isMarked || truth.length === 0) return;
      test('a correction removes the same time from the SLO, the page and the report', async () => {
        const [first] = await list();
        const leftMs = (await totalMs()) - measure(first!);
        const body = { kind: 'false_alarm', reason: 'A wrong address' };
        await play.write('POST', `incidents/${first!.id}/corrections`, body);
        expectNear('the spent budget', await readSpentMs(id), leftMs);
        const { data } = JSON.parse(
          await fetchText(`/v1/reports?monitor=${id}&${play.period}`),
        ) as {
          data: [{ facts: { name: string; text: string }[] }];
        };
        const corrected = data[0].facts.find(({ name }) => name === 'As corrected')?.text ?? '';
        const [correctedMs] = corrected.includes('with no downtime')
          ? [0]
          : readLengths(corrected, 'with %');
        expectNear('the corrected downtime', correctedMs, leftMs);
        await play.passUntil('the page', async () =>
          /false alarm/i.test(await fetchText(`/status/${id}/incidents/${first!.id}.html`)),
        );
      });
    });

    test.skipIf(because('Chromium is not installed', chromium === null))(
      'the console shows each length, and what is unsigned',
      { tags: 'scenario' },
      async () => {
        const browser = await startChromium(chromium!);
        onTestFinished(() => browser.close());
        const page = await browser.newPage({ baseURL: network.api.url });
        const data = { token: await network.token() };
        await page.request.post('/v1/session', {
          headers: { 'x-trustmonitor-console': '1' },
          data,
        });
        // The examples have each kind of incident.
        const shown = isLongRun ? EXAMPLES[fault] : [SHOWN];
        for (const [id] of [...scripts].filter(([, script]) => shown.includes(script))) {
          for (const one of await listIncidents(id)) {
            await page.goto(`/incidents/${one.id}`);
            const head = await page.locator('.incident-head').innerText();
            expectNear(`the length in "${head}"`, readLengths(head, 'for %')[0], measure(one));
            if (one.unsigned) await page.getByText(describeUnsigned(one.unsigned)).waitFor();
          }
        }
      },
    );

    test('the whole log passes its audit', async () => {
      const { code, stdout } = await audit();
      expect(code, stdout).toBe(0);
    });
  },
);
