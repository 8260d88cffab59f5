/** Exit codes. Scripts depend on these values. */

export const EXIT = {
  ok: 0,
  /** A check or a verification failed, or something went wrong on this machine. */
  failed: 1,
  /** Wrong usage or malformed input. */
  usage: 2,
  notFound: 3,
  notAllowed: 4,
  unreachable: 5,
  indeterminate: 6,
  /** Too few requests for a decision. */
  notEnoughData: 7,
  /** The new version may still be serving. */
  rollbackFailed: 8,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** Ends a command with `EXIT.usage` after its errors have been printed. */
export class ReportedError extends Error {}
