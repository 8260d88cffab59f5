/** What a world may have besides its people and their routes. */
import type { RoutingConfig } from '@trustmonitor/alerting';

/** Hours in which a rule sends everything to the chat, and when those really are. */
export interface Day {
  readonly rule: Pick<RoutingConfig['tree'], 'hours' | 'timezone'>;
  readonly fromMs: number;
  readonly untilMs: number;
  /** When the night begins, some time before. */
  readonly startMs: number;
}

export interface Setup {
  /** Whose site a new target is. */
  readonly chooseClient?: () => string | undefined;
  /** The clients' inboxes. */
  readonly clients?: RoutingConfig['channels'];
  readonly day?: Day;
  readonly batching?: { readonly groupWaitMs: number; readonly groupIntervalMs: number };
  /** Its night also has the `RARE_MOVES`. */
  readonly hasRareMoves?: boolean;
}
