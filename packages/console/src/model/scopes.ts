/**
 * Like the protocol's `covers`, whose schemas would enlarge the bundle. It ignores the general
 * `read` scope, which grants none of the scopes that the console asks about.
 */
export const hasScope = (held: readonly string[], needed: string): boolean =>
  ['admin', needed, needed.replace(':read', ':write')].some((scope) => held.includes(scope));
