/** Warnings that changed in memory. They need no signature, so any coordinator that can write stores them as they are. */
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { asResolved, step } from '../../alerting/warnings/report.ts';
import {
  selectOpenWarning,
  selectWarningPage,
  upsertSighting,
  upsertWarnings,
  type StoredWarning,
} from '../../alerting/warnings/warnings-table.ts';
import type { WarningStep } from './news.ts';

export class UnstoredWarnings {
  /** The latest of each warning, by its id. */
  readonly steps = new Map<string, WarningStep>();
  readonly #stored: string[] = [];

  get isEmpty(): boolean {
    return this.steps.size === 0;
  }

  /** Peers repeat steps in any order, but a warning only gets worse until it resolves. */
  add(news: WarningStep): void {
    const known = this.steps.get(news.warning.id);
    if (known === undefined || isLater(readWarning(news), readWarning(known)))
      this.steps.set(news.warning.id, news);
  }

  markStored(news: WarningStep): void {
    if (this.steps.get(news.warning.id) === news) this.steps.delete(news.warning.id);
    this.#stored.push(news.monitor.id);
  }

  takeStored(): string[] {
    return this.#stored.splice(0);
  }
}

export const readWarning = (news: WarningStep): StoredWarning => ({
  ...news.warning,
  openedAt: new Date(news.openedAtMs),
  resolvedAt: news.step === 'resolved' ? new Date(news.atMs) : null,
});

export const isLater = (warning: StoredWarning, known: StoredWarning): boolean =>
  known.resolvedAt === null && (warning.resolvedAt !== null || warning.stage > known.stage);

/** Every coordinator stores it, so a repeat changes nothing. */
export async function storeWarningStep(
  tx: Queryable,
  news: WarningStep,
  apiUrl: string,
): Promise<void> {
  const { monitor, atMs } = news;
  const context = { monitor, atMs, apiUrl };
  const warning = readWarning(news);
  const isOpen = warning.resolvedAt === null;
  await lock(tx, 'warnings');
  const [known] = await selectWarningPage(tx, { id: warning.id }, 1);
  if (known !== undefined && !isLater(warning, known)) return;
  const isDoubled =
    isOpen && known === undefined && (await selectOpenWarning(tx, warning, monitor.id)) !== null;
  if (isDoubled) {
    const resolution = 'it goes on as another warning';
    await step(tx, 'resolved', asResolved(warning, { atMs, resolution }), context);
  } else if (known !== undefined) await step(tx, isOpen ? 'updated' : 'resolved', warning, context);
  else if (isOpen) await step(tx, 'opened', warning, context);
  else await upsertWarnings(tx, [warning]);
  await upsertSighting(tx, warning.id, monitor.id, isOpen && !isDoubled);
}
