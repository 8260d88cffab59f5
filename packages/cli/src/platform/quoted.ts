/** Quotes one word for `sh`, or for systemd's `EnvironmentFile`. */
export function quoted(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `"${text.replaceAll(/["$\\`]/g, '\\$&')}"`;
}
