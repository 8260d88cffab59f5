/**
 * Stores what browsers saw, and limits how much is kept. Every coordinator stores each capture, idempotently.
 *
 * A capture travels in a separate message, and the vote signs only its digest.
 */
import { onCapture, type Bus } from '@trustmonitor/bus';
import { DAY_MS, isOneOff, type Capture } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { deleteCapturesBefore, deleteSurplus, insertCapture } from './captures-table.ts';

/** Of each agent and monitor, beside those of incidents: any of the newest may yet open one. */
const KEPT_ROUNDS = 4;
const KEPT_DAYS = 30;

interface IntakeDeps {
  readonly bus: Bus;
  readonly database: Database;
  readonly log: Logger;
}

/** Returns a function that unsubscribes. */
export function takeCaptures({ bus, database, log }: IntakeDeps): () => void {
  const take = async (agent: string, capture: Capture): Promise<boolean> => {
    // A test run's caller gets it in the stream of results.
    if (isOneOff(capture)) return true;
    const screenshot =
      capture.screenshot === null ? null : Buffer.from(capture.screenshot, 'base64');
    try {
      await insertCapture(database, { ...capture, agent, screenshot });
      await deleteSurplus(database, { ...capture, agent }, KEPT_ROUNDS);
      return true;
    } catch (error) {
      log.warn({ agent, err: error }, 'cannot store a screenshot');
      return false;
    }
  };
  const taking = onCapture(bus, take, (subject, error) =>
    log.warn({ subject, err: error }, 'malformed capture'),
  );
  return () => taking.unsubscribe();
}

export const expireCaptures = (db: Queryable, nowMs: number): Promise<void> =>
  deleteCapturesBefore(db, nowMs - KEPT_DAYS * DAY_MS);
