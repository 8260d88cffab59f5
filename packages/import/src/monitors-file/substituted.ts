/** What the substitution of environment variables found in a file. */
export interface Substituted {
  /** Secrets that the file refers to but that are not set. */
  readonly unsetSecrets: readonly string[];
  /** The values, by name, that were written into monitors or their defaults without being marked as secrets. */
  readonly unmarked: ReadonlyMap<string, string>;
}
