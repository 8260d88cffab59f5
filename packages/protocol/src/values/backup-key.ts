/** The age identity in a `backup.key` or a recovery file; empty if the text holds none. */
export const findBackupKey = (text: string): string =>
  /^[ \t]*(AGE-SECRET-KEY-1\w+)[ \t]*$/m.exec(text)?.[1] ?? '';
