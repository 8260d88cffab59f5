/** Who an operation is for. A route that is not listed here is `extended`. */
export type Audience = 'core' | 'extended' | 'internal';

/** A list and its entries. */
const COLLECTIONS = [
  ...['monitors', 'channels', 'personal-channels', 'rotations', 'sources', 'slos', 'slas'],
  ...['maintenance', 'silences', 'status-pages', 'teams', 'clients', 'users', 'tokens'],
  ...['regions', 'agents', 'join-tokens', 'incidents', 'warnings', 'alerts', 'deployments'],
  'declared-incidents',
];

const CORE = [
  new RegExp(`^/v1/(?:${COLLECTIONS.join('|')})(?:/\\{\\w+\\})?$`),
  /^\/v1\/(?:plan|apply|bulk|routing|events|checks|gate|status|uptime|audit|on-call)$/,
  /^\/v1\/(?:alerts|incidents|warnings)\/\{id\}\/(?:ack|resolve|notes|evidence)$/,
  /^\/v1\/monitors\/\{id\}\/(?:rounds|uptime|report|check)$/,
  /^\/v1\/(?:deployments\/\{id\}\/finish|slos\/\{id\}\/budget|status-updates)$/,
  /^\/(?:healthz|readyz|ping\/|alerts\/|v2\/enqueue)/,
];

/** What only the console, the demo, agents and the key commands call. */
const INTERNAL = [
  /^\/v1\/(?:session|account|on-call\/me|demo|system|web-push)(?:\/|$)/,
  /^\/v1\/agents\/(?:join|awaited-joins|\{agent\}\/credential)$/,
  /^\/v1\/(?:join-regions|sharing|channel-samples|public-places|public-incidents|mail-shortfalls)$/,
  /^\/v1\/(?:status-page-preview|wording\/preview|status-updates\/(?:preview|postmortem-draft))$/,
  /^\/v1\/(?:regions\/\{region\}\/revoke|rotations\/\{id\}\/conversion)$/,
];

/** `path` is in OpenAPI syntax. */
export function findAudience(path: string): Audience {
  if (CORE.some((pattern) => pattern.test(path))) return 'core';
  return INTERNAL.some((pattern) => pattern.test(path)) ? 'internal' : 'extended';
}
