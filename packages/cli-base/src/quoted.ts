/** Quotes one word for `sh`, or for systemd's `EnvironmentFile`. */
export function quoted(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `"${text.replaceAll(/["$\\`]/g, '\\$&')}"`;
}

/** For a command that somebody will paste. An interactive shell expands `!` even in double quotes. */
export const quoteForPasting = (text: string): string =>
  quoted(text) === text ? text : `'${text.replaceAll("'", `'\\''`)}'`;
