/**
 * Makes untrusted text safe for a terminal. Control characters could move the cursor and forge
 * output, so they become U+FFFD, as do direction overrides (Unicode TR 36).
 */
export function printable(text: string): string {
  // eslint-disable-next-line no-control-regex -- Control characters are what this is about.
  return text.replace(/[\u0000-\u001F\u007F-\u009F\u202A-\u202E\u2066-\u2069]/g, '\uFFFD');
}
