/** Which agents get jobs, and what only the newest of them can do. They announce that in `laterChecks` of their keepalives. */
import type { Assertion } from '../assertions/assertion.ts';
import { decodeCheck } from '../check-definitions/codec/index.ts';
import { hasSettingSince7 } from '../evidence-formats.ts';
import { checkKindOf, type CheckDefinition } from '../check-definitions/check.ts';

/** The oldest that runs beside this one. Older agents get no jobs. */
export const PREVIOUS_RELEASE = '0.11.0';

/** Builds of one version are equal. */
export const isNewerVersion = (a: string, b: string): boolean =>
  a.replace(/[+-].*/, '').localeCompare(b.replace(/[+-].*/, ''), 'en', { numeric: true }) > 0;

/** Every agent that gets jobs has these, but a coordinator of 0.11.0 still asks for them. */
const ASKED_FOR_BY_PREVIOUS = [
  'amqp',
  'browser',
  'dnssec',
  'docker',
  'journey',
  'mongodb',
  'mqtt',
  'mysql',
  'ntp',
  'plugin',
  'postgres',
  'redis',
  'snmp',
  'udp',
  'vendor',
  'final-url',
  'page-text',
  'header-number',
  'own-server',
  'service-options',
  'tcp-bytes',
  'browser-rules',
  'browser-exact-page',
  'vendor-feeds',
  'cache-bypass',
  'idempotent',
  'oauth2',
  'plain-http2',
  'step-generate',
  'step-repeat',
  'step-submit',
  'save-css',
  'save-convert',
  'warn',
  'hold-unchanged',
  'overdue',
  'log-tail',
  'log-rings',
  'ring-differences',
  'move',
  'repeat',
  'direct-short-jobs',
];

/** The settings `onlyHttp1` and `plainHello`, the subject `tls.keyExchange`, and methods such as PROPFIND. */
const BROWSER_CLIENT = 'browser-client';

/** It waits for the start of a job that has `leadMs`. */
const JOB_LEAD = 'job-lead';

/** Add what an agent of the previous release cannot do. */
export const AGENT_ABILITIES: readonly string[] = [
  ...ASKED_FOR_BY_PREVIOUS,
  BROWSER_CLIENT,
  JOB_LEAD,
];

/** The abilities without which an agent would drop the check, or run it wrongly. */
export const abilitiesFor = (
  check: CheckDefinition,
  warn: readonly Assertion[] = [],
): readonly string[] => [
  ...(checkKindOf(check).abilitiesOf?.(check) ?? []),
  ...(hasSettingSince7([decodeCheck(check), warn]) ? [BROWSER_CLIENT] : []),
];
