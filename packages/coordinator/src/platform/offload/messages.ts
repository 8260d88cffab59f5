/** What the main thread and the history thread send each other. `id` names one run of a task. */
import type { DatabaseOptions } from '../store/database.ts';

export type ThreadSettings = Pick<
  DatabaseOptions,
  'url' | 'urlFile' | 'lastHost' | 'statementTimeoutMs'
>;

/** Only the main thread keeps the network's time, so each of its messages carries a reading. */
export interface TimeReading {
  readonly nowMs: number;
  readonly settledMs: number;
  readonly isDatabaseOff: boolean;
}

export type Order =
  | { readonly type: 'run'; readonly task: string; readonly input: unknown }
  | { readonly type: 'paced'; readonly goesOn: boolean };

export type ToThread = Order & { readonly id: number; readonly time: TimeReading };

export type FromThread = { readonly id: number } & (
  | { readonly type: 'pace' }
  | { readonly type: 'done'; readonly output: unknown }
  | { readonly type: 'failed'; readonly error: SentError }
);

/** A cloned error would lose its code. */
export interface SentError {
  readonly message: string;
  readonly stack?: string | undefined;
  readonly code?: unknown;
}
