/** What reading a monitors file needs from the program that reads it: the command line or the console. */
import {
  INPUT_LIMITS,
  type MaintenanceInput,
  type MonitorDefaults,
  type MonitorInput,
  type Selectable,
} from '@trustmonitor/protocol';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Each throws `input.invalid`. The server repeats them, so a browser may do less. */
export interface Checks {
  readonly monitor: (input: MonitorInput, defaults: MonitorDefaults) => unknown;
  readonly window: (input: MaintenanceInput) => unknown;
}

/** `name` is relative to the file `beside`, if given. Null if there is no such file. */
export type ReadFile = (
  name: string,
  beside?: string,
) => { readonly bytes: Uint8Array } | { readonly problem: string } | null;

/** For a secret, a schema or a logo. */
export const MAX_NAMED_FILE_BYTES = INPUT_LIMITS['named-file-bytes'].value;

/** `written` has the file's defaults, and is not validated yet. */
export type Select = (monitor: Selectable, written: MonitorInput) => boolean;

export interface Host {
  readonly env: Environment;
  /** Stands in for secrets without a value: enough to validate a file, but not to apply it. */
  readonly unsetSecret?: string | undefined;
  /** Reads only these monitors. The others, and the other sections, then need no variables. */
  readonly select?: Select | undefined;
  /** Words the fault of a variable without a value. */
  readonly describeUnset?: (name: string) => string;
  readonly readFile: ReadFile;
  readonly checks: Checks;
}
