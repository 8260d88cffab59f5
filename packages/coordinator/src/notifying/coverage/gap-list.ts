/** The gaps of the stored settings. They are surveyed again only after a change or a handover. */
import type { GapResource } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectFailingChannels } from '../../recipients/channels/deliveries-table.ts';
import { selectUnreached } from '../routing/unreached-table.ts';
import { selectChangeMark, selectRoutedMonitors, selectWithoutVerdict } from './coverage-table.ts';
import { gatherGaps, type Finding, type Reader } from './gaps.ts';
import { noVerdict } from './problems.ts';
import { readSettings } from './settings.ts';
import { findSilentPhones, findStaffProblems } from './staff.ts';
import { outageFacts } from './subjects.ts';
import { survey } from './survey.ts';
import { surveyComposites } from './composites.ts';
import { together } from '../../platform/store/ask-together.ts';

/** A caller may have read the clock before the one whose survey it shares. */
const CLOCK_SLACK_MS = 60_000;

interface Found {
  readonly findings: readonly Finding[];
  readonly fromMs: number;
  readonly untilMs: number;
}

export class GapList {
  readonly #db: Queryable;
  #last: { readonly mark: string; readonly found: Promise<Found> } | null = null;

  constructor(db: Queryable) {
    this.#db = db;
  }

  async list(reader: Reader, nowMs: number): Promise<GapResource[]> {
    const unknown = (await selectWithoutVerdict(this.#db)).map((monitor): Finding => ({
      problem: noVerdict,
      subject: { section: 'monitors', id: monitor.id, facts: outageFacts(monitor, null) },
    }));
    return gatherGaps(
      [...(await this.find(nowMs)), ...unknown],
      reader,
      await selectUnreached(this.#db),
    );
  }

  /** Returns the same array while nothing has changed. Concurrent callers share one survey. */
  async find(nowMs: number): Promise<readonly Finding[]> {
    const db = together(this.#db);
    const [channels, changes] = await Promise.all([
      selectFailingChannels(db, 'all'),
      selectChangeMark(db),
    ]);
    const failing = channels.toSorted();
    const mark = [changes, ...failing].join(' ');
    if (this.#last?.mark === mark) {
      const last = await this.#last.found.catch(() => null);
      const isValid = last !== null && nowMs > last.fromMs - CLOCK_SLACK_MS && nowMs < last.untilMs;
      if (isValid) return last.findings;
    }
    this.#last = { mark, found: this.#survey(failing, nowMs) };
    return (await this.#last.found).findings;
  }

  async #survey(failing: readonly string[], nowMs: number): Promise<Found> {
    const settings = await readSettings(this.#db);
    const monitors = await selectRoutedMonitors(this.#db, null);
    const scope = { monitors, isWhole: true, failing };
    const { subjects, validUntilMs } = await survey(settings, scope, nowMs);
    const isOnlyChat = subjects.some((one) => one.ifItPaged) && !subjects.some((one) => one.pages);
    const ofStaff = [
      ...findStaffProblems(settings),
      ...(isOnlyChat ? findSilentPhones(settings) : []),
    ];
    const findings = [
      ...subjects.flatMap(({ subject, problems }) =>
        problems.map((problem) => ({ problem, subject })),
      ),
      ...(await surveyComposites(monitors)),
      ...ofStaff.map((problem) => ({ problem, subject: null })),
    ];
    return { findings, fromMs: nowMs, untilMs: validUntilMs };
  }
}
