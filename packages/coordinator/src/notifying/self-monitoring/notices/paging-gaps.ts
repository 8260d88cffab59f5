/**
 * Turns new gaps into notices. Subjects that join a gap after it was notified form a new batch with a
 * notice of its own, so that an old gap hides no new one.
 */
import { describeGap, type GapResource } from '@trustmonitor/protocol';
import { within } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import { digestOfState } from '../../../platform/runtime/state-digest.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { Reach } from '../../../platform/teams/index.ts';
import { GapList } from '../../coverage/gap-list.ts';
import { countOf, gatherGaps, type Finding } from '../../coverage/gaps.ts';
import { wasUnreached, type Problem } from '../../coverage/problems.ts';
import { WARN_AHEAD_MS } from '../../coverage/rotation-warning.ts';
import { keyOf } from '../../coverage/subjects.ts';
import { deleteUnreached, selectUnreached } from '../../routing/unreached-table.ts';
import { selectKnownGaps, updateKnownGaps, type KnownGap } from './known-gaps-table.ts';
import type { FiringNotice, Notice } from './notices.ts';
import { SHIFT_TOPIC, findShiftNotices } from './shift-notices.ts';
import { together } from '../../../platform/store/ask-together.ts';

const TOPIC = 'paging.gap';
/** The batch that is only listed: what an upgrade has found, and what a person has confirmed. */
const UNNOTIFIED = 0;
const WAIT_MS = 2_000;

const nameBatch = (gap: string, batch: number): string => (batch === 1 ? gap : `${gap} (${batch})`);

interface Look {
  readonly findings: readonly Finding[];
  /** The subjects whose alerts had reached nobody. */
  readonly unreached: string;
  readonly notices: readonly Notice[];
  readonly ofShifts: readonly Problem[];
}

export class PagingGaps {
  readonly #db: Queryable;
  readonly #list: GapList;
  readonly #log: Pick<Logger, 'error'>;
  readonly #waitMs: number;
  #last: Look | null = null;
  #looking: Promise<Look | null> | null = null;

  constructor(db: Queryable, log: Pick<Logger, 'error'>, waitMs = WAIT_MS) {
    this.#waitMs = waitMs;
    this.#db = db;
    this.#log = log;
    this.#list = new GapList(db);
  }

  /** `open`: the notices that are firing. They stand if the look is slow or fails, so that it holds up no others. */
  async findNotices(open: readonly FiringNotice[], nowMs: number): Promise<Notice[]> {
    this.#looking ??= this.#look(open, nowMs)
      .catch((error: unknown) => {
        this.#log.error({ err: error }, 'cannot look for paging problems');
        return null;
      })
      .finally(() => {
        this.#looking = null;
      });
    const found = (await within(this.#waitMs, this.#looking, () => null)) ?? this.#last;
    if (found === null) return open.filter(({ topic }) => topic === TOPIC || topic === SHIFT_TOPIC);
    return [...findShiftNotices(found.ofShifts, nowMs), ...found.notices];
  }

  async #look(open: readonly FiringNotice[], nowMs: number): Promise<Look> {
    const [counts, found] = await Promise.all([
      selectUnreached(together(this.#db)),
      this.#list.find(nowMs),
    ]);
    // Only gaps that are read afterwards include every subject that was counted.
    const findings = counts.size === 0 ? found : await this.#list.find(nowMs);
    const unreached = [...counts.keys()].join();
    if (this.#last?.findings === findings && this.#last.unreached === unreached) return this.#last;
    const counted = findings.filter((finding) => countOf(finding, counts) > 0);
    const kept = new Set(counted.map(({ subject }) => subject && keyOf(subject)));
    await deleteUnreached(
      this.#db,
      [...counts.keys()].filter((key) => !kept.has(key)),
    );
    const isNotified = ({ problem }: Finding): boolean => problem.notice === undefined;
    const notified = [
      ...findings.filter(isNotified),
      ...counted.filter(isNotified).map(({ subject }) => ({ problem: wasUnreached, subject })),
    ];
    const stored = await selectKnownGaps(this.#db);
    // A gap that was confirmed during the survey is not among its findings, and must not be taken for closed.
    const isCurrent = stored.length === 0 || (await this.#list.find(nowMs)) === findings;
    const rows = new Set(stored.filter(({ batch }) => batch === UNNOTIFIED).map(nameRow));
    const ofShifts = findings.filter(({ problem }) => problem.notice);
    const confirmed = ofShifts.filter((finding) => rows.has(nameRow(toRow(finding))));
    const isConfirmed = new Set(confirmed);
    this.#last = {
      findings,
      unreached: [...counts.keys()].filter((key) => kept.has(key)).join(),
      notices: await this.#batch([...notified, ...confirmed], { stored, isCurrent }, open),
      ofShifts: [...new Set(ofShifts.flatMap((one) => (isConfirmed.has(one) ? [] : one.problem)))],
    };
    return this.#last;
  }

  async #batch(
    findings: readonly Finding[],
    { stored, isCurrent }: { readonly stored: readonly KnownGap[]; readonly isCurrent: boolean },
    open: readonly FiringNotice[],
  ): Promise<Notice[]> {
    const isFirstLook = stored.some(({ gap }) => gap === '');
    const closed = new Map(stored.map((row) => [nameRow(row), row]));
    const rows = new Map(closed);
    const newest = new Map<string, number>();
    for (const { gap, batch } of stored) newest.set(gap, Math.max(batch, newest.get(gap) ?? 1));
    const firing = new Set(open.filter(({ topic }) => topic === TOPIC).map((one) => one.subject));
    const added: KnownGap[] = [];
    const batches = new Map<string, Finding[]>();
    for (const finding of findings) {
      const { gap, subject } = toRow(finding);
      const known = rows.get(nameRow({ gap, subject }));
      closed.delete(nameRow({ gap, subject }));
      const last = newest.get(gap) ?? 1;
      const next = firing.has(nameBatch(gap, last)) ? last + 1 : last;
      const batch = known?.batch ?? (isFirstLook ? UNNOTIFIED : next);
      if (known === undefined) added.push({ gap, subject, batch });
      if (batch === UNNOTIFIED) continue;
      const name = nameBatch(gap, batch);
      if (batches.get(name)?.push(finding) === undefined) batches.set(name, [finding]);
    }
    if (!isCurrent) closed.clear();
    if (added.length + closed.size > 0)
      await updateKnownGaps(this.#db, added, [...closed.values()]);
    return [...batches].map(([subject, some]) => {
      const detail = gatherGaps(some, { reach: Reach.ALL, seesNames: true }).map(describeGap);
      return { topic: TOPIC, subject, detail: detail.join('; '), blinds: false };
    });
  }
}

/** Call in the transaction that opens the gaps. A shift that is further ahead is still announced a day before. */
export async function recordConfirmed(
  tx: Queryable,
  findings: readonly Finding[],
  nowMs: number,
): Promise<void> {
  const rows = findings
    .filter(
      ({ problem: { notice, fromMs = 0 } }) =>
        notice === undefined || (notice !== null && fromMs < nowMs + WARN_AHEAD_MS),
    )
    .map((finding) => ({ ...toRow(finding), batch: UNNOTIFIED }));
  if (rows.length > 0) await updateKnownGaps(tx, rows, []);
}

type Row = Pick<KnownGap, 'gap' | 'subject'>;

const toRow = ({ problem, subject }: Finding): Row => ({
  gap: nameGap(problem),
  subject: subject === null ? '' : keyOf(subject),
});

const nameRow = ({ gap, subject }: Row): string => `${gap}\n${subject}`;

/** A gap whose remedy changes, because there is another rotation, is still the same gap. */
function nameGap({ kind, id }: Pick<GapResource, 'kind' | 'id'>): string {
  if (id === wasUnreached.id) return id;
  if (kind === 'nobody' || kind === 'not_on_call') return kind;
  return kind === 'unreachable' ? `${kind}/${digestOfState(id).slice(0, 8)}` : id;
}
