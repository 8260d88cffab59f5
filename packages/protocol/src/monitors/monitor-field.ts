/** The description of a field that monitors of all types share. */
import type { TSchema } from 'typebox';
import type { Monitor } from './monitor.ts';

export interface MonitorField {
  readonly schema: TSchema;
  /**
   * `probe` changes a result, `decide` a round's verdict: a test run takes these two. `schedule` says when rounds run
   * and what follows them, and `describe` names the monitor.
   */
  readonly role: 'probe' | 'decide' | 'schedule' | 'describe';
  /** In its written form. */
  readonly default?: unknown;
  /** Whether the API's `defaults` takes it. A file's takes others too: see `filed-defaults.ts`. */
  readonly inherited?: true;
  /** `listed`: for the types that list it under `uses`. `probed`: for those that agents probe. */
  readonly only?: 'listed' | 'probed';
  readonly secondName?: string;
  /** Its written form in a complete monitor; null or undefined for none. Absent if another field holds it. */
  readonly written?: (monitor: Monitor) => unknown;
  /** Markdown for the docs: its meaning, and its default where the value does not say it all. */
  readonly meaning: string;
  readonly defaultText?: string;
}
