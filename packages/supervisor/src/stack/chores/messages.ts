/** What a stack and the process for its chores send each other. */
import type { ErrorCode, TrustMonitorError } from '@trustmonitor/protocol';
import type { Settings } from '@trustmonitor/cli-base/settings';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';

/** The settings come first. */
export type Request =
  | { readonly settings: Settings; readonly paths: StackPaths }
  | { readonly id: number; readonly name: string; readonly args: unknown[] }
  | { readonly isAborted: true };

export type Answer =
  | { readonly id: number; readonly value: unknown }
  | { readonly id: number; readonly failure: Failure }
  /** For the terminal. */
  | { readonly line: string };

/** A copied error keeps only its message and stack. */
export type Failure =
  | { readonly kind: 'reported' }
  | { readonly kind: 'other'; readonly error: Error }
  | {
      readonly kind: 'coded';
      readonly code: ErrorCode;
      readonly parts: TrustMonitorError['parts'];
      readonly details: ConstructorParameters<typeof TrustMonitorError>[2];
    };
