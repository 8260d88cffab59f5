/** Counts pages. A figure and the list of its alerts ask the same questions of each page, so they cannot differ. Pure. */
import { median } from '@trustmonitor/alerting';
import type { ReviewFigure, ReviewRow } from '@trustmonitor/protocol';
import type { PagedAlert, StoredPage } from './stored-pages.ts';

const [NIGHT_FROM_HOUR, NIGHT_UNTIL_HOUR] = [22, 7];

export const isAtNight = ({ hour }: StoredPage): boolean =>
  hour >= NIGHT_FROM_HOUR || hour < NIGHT_UNTIL_HOUR;

/** The first acknowledgement of any of its alerts since the page, by anybody. */
function findAnswer({ alerts, queuedAtMs }: StoredPage) {
  let first: { readonly alert: PagedAlert; readonly atMs: number } | undefined;
  for (const alert of alerts) {
    const atMs = alert.acksMs.find((ackMs) => ackMs >= queuedAtMs);
    if (atMs !== undefined && atMs < (first?.atMs ?? Infinity)) first = { alert, atMs };
  }
  return first;
}

export function measureAnswerMs(page: StoredPage): number | null {
  const answer = findAnswer(page);
  return answer === undefined ? null : Math.max(0, answer.atMs - page.atMs);
}

const isUnanswered = (page: StoredPage): boolean =>
  findAnswer(page) === undefined && page.alerts.every(({ isOver }) => isOver);

/** The page as one about only some of its alerts; null if that leaves none. */
export function narrow(
  page: StoredPage,
  isMeant: (alert: PagedAlert) => boolean,
): StoredPage | null {
  if (page.alerts.every(isMeant)) return page;
  const alerts = page.alerts.filter(isMeant);
  return alerts.length === 0 ? null : { ...page, alerts };
}

/** Takes pages oldest first, and says of each which figures count it. */
export class Figures {
  /** The incidents that the pages are about. */
  readonly incidents = new Set<PagedAlert>();
  readonly #counts = { pages: 0, atNight: 0, unanswered: 0, falseAlarms: 0 };
  /** By acknowledgement: the time since the first page that it answers. Reminders would make answers look quick. */
  readonly #answersMs = new Map<string, number>();

  add(page: StoredPage): Record<ReviewFigure, boolean> {
    const answer = findAnswer(page);
    const name = answer && `${answer.alert.id} ${answer.atMs}`;
    const isFirst = name !== undefined && !this.#answersMs.has(name);
    if (isFirst) this.#answersMs.set(name, measureAnswerMs(page) ?? 0);
    const incidents = page.alerts.filter(({ isIncident }) => isIncident);
    for (const one of incidents) this.incidents.add(one);
    const [atNight, unanswered] = [isAtNight(page), isUnanswered(page)];
    this.#counts.pages += 1;
    this.#counts.atNight += Number(atNight);
    this.#counts.unanswered += Number(unanswered);
    const falseAlarms = page.alerts.every(({ isFalseAlarm }) => isFalseAlarm);
    this.#counts.falseAlarms += Number(falseAlarms);
    const isOutage = incidents.length > 0;
    return {
      pages: true,
      atNight,
      unanswered,
      falseAlarms,
      answerMs: isFirst,
      incidents: isOutage,
      downMs: isOutage,
    };
  }

  read(): Pick<ReviewRow, 'pages' | 'atNight' | 'unanswered' | 'falseAlarms' | 'answerMs'> {
    const timesMs = [...this.#answersMs.values()];
    return { ...this.#counts, answerMs: timesMs.length === 0 ? null : Math.round(median(timesMs)) };
  }
}
