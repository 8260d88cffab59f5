/** The toast that is shown, if any. */
import { asError } from './errors.ts';
import type { Outcome, Report } from './outcomes.ts';
import { Store } from './store.ts';

interface Toast {
  readonly id: number;
  readonly words: string;
  readonly undo: (() => Promise<void>) | null;
  readonly isFault: boolean;
  readonly outcomes: readonly Outcome[];
}

export const toast = new Store<Toast | null>(null);

let last = 0;

export function showToast(words: string, undo: Toast['undo'] = null): void {
  showReport({ words, outcomes: [] }, undo);
}

export function showReport(report: Report, undo: Toast['undo'] = null): void {
  toast.set({ id: ++last, ...report, undo, isFault: false });
}

export function showError(thrown: unknown): void {
  toast.set({
    id: ++last,
    words: asError(thrown).message,
    undo: null,
    isFault: true,
    outcomes: [],
  });
}
