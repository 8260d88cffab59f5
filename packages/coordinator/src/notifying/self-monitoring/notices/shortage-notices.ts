/** Turns what coordinators and agents lack or run out of into notices that name the machine. */
import {
  CPU_SHORTAGE,
  HOUR_MS,
  SELF_TESTS,
  isForecast,
  type Shortage,
} from '@trustmonitor/protocol';
import { isSame, type FiringNotice, type Notice } from './notices.ts';

/** A coordinator or an agent. */
export interface Machine {
  /** `agent eu-1` */
  readonly name: string;
  readonly startedAtMs: number;
  /** Null while it does not report. */
  readonly shortages: readonly Shortage[] | null;
  /** Those that another machine reports too. They raise no notice, but keep one open. */
  readonly covered?: readonly Shortage[];
}

/** From mild to severe. */
const DISK_KINDS = ['disk-week', 'disk-day', 'disk'];
const LABELS: Readonly<Record<string, string>> = { 'disk-week': '7 days', 'disk-day': '1 day' };

/** How long a process watches the disk before it can forecast that far. */
const FORECAST_AFTER_MS = { day: 2.25 * HOUR_MS, week: 14.25 * HOUR_MS };

/** An agent that cannot time its probes still reports outages. If it stops voting, its monitors have their own notice. */
export const isNotified = ({ kind }: Shortage): boolean => kind !== CPU_SHORTAGE;

export function shortageNotices(
  machines: readonly Machine[],
  open: readonly FiringNotice[],
  nowMs: number,
) {
  return machines.flatMap(({ name, startedAtMs, shortages, covered = [] }): Notice[] => {
    const own = open.filter(({ subject }) => subject.startsWith(`${name}, `));
    if (shortages === null) return own;
    // An earlier warning stays open as the disk gets fuller: ending it would announce a recovery.
    const kinds = [...shortages, ...covered].map(({ kind }) => kind);
    const worst = Math.max(-1, ...kinds.map((kind) => DISK_KINDS.indexOf(kind)));
    const lasting = DISK_KINDS.slice(0, worst + 1)
      .filter((kind) => !shortages.some((one) => one.kind === kind))
      .map((kind) => keyOf(name, kind));
    const isUnjudged = (notice: FiringNotice): boolean =>
      notice.topic === 'disk.filling' &&
      notice.sinceMs < startedAtMs &&
      nowMs - startedAtMs <
        FORECAST_AFTER_MS[isSame(notice, keyOf(name, 'disk-week')) ? 'week' : 'day'] &&
      !shortages.some(({ kind }) => isSame(keyOf(name, kind), notice));
    return [
      ...own.filter((notice) => isUnjudged(notice) || lasting.some((key) => isSame(key, notice))),
      ...shortages.map(({ kind, detail }) => ({
        ...keyOf(name, kind),
        detail: `On the ${name}, ${detail}${isSelfTest(kind) && kind !== 'tls-hello' ? '. It abstains on the failures that this explains' : ''}`,
        blinds: false,
        // Memory and descriptors come and go with load.
        isConfirmed: kind === 'disk',
      })),
    ];
  });
}

const isSelfTest = (kind: string): boolean => SELF_TESTS.some((one) => one === kind);

function keyOf(name: string, kind: string): Pick<Notice, 'topic' | 'subject'> {
  if (isSelfTest(kind)) return { topic: 'selfcheck.failing', subject: `${name}, ${kind}` };
  const topic = isForecast({ kind }) ? 'disk.filling' : 'resource.exhausted';
  return { topic, subject: `${name}, ${LABELS[kind] ?? kind}` };
}
