/** What `AnswerChecker` needs of PostgreSQL, or of memory while the database is away. */
import type { Alert, AlertStore } from '../alerts/alert.ts';
import type { Asked } from '../../recipients/channels/questions-table.ts';
import type { Addressee } from './addressee.ts';

/** The message that asked a question. */
export interface AskingMessage {
  readonly addressee: Addressee;
  /** When it was first queued, however often it has rung since. */
  readonly firstAtMs: number;
  /** It tests its channel, and has no alerts. */
  readonly isTest: boolean;
  /** Whether a reply is still read: one of its alerts has not ended, or did so recently. */
  readonly isOpen: boolean;
  /** Whether one of its alerts is firing, and not acknowledged. */
  isWaiting(): Promise<boolean>;
  /** Whether later messages to its channel cover all of its alerts. */
  isSuperseded(): Promise<boolean>;
  /** Those that its recipient may answer. */
  loadAlerts(): Promise<readonly Alert[]>;
  /** Closes the question, and queues the message again. */
  askAgain(): Promise<void>;
}

export interface QuestionStore<Q extends Asked = Asked> {
  readonly alerts: AlertStore;
  /** Those that are due. Null if none is open, and whoever adds one wakes the checker. */
  claim(): Promise<readonly Q[] | null>;
  /** Null if there is nothing to ask. */
  find(question: Q): Promise<AskingMessage | null>;
  /** False if another check has closed it. The `outcome` of a test is added to its delivery. */
  close(question: Q, outcome?: string): Promise<boolean>;
}
