/** What agents have learned since the first release. They announce it in `Keepalive.laterChecks`. */
import type { Assertion } from '../assertions/assertion.ts';
import {
  checkKindOf,
  LATER_CHECK_TYPES,
  listRequests,
  type CheckDefinition,
} from '../check-definitions/check.ts';
import { BROWSER_RULES_ABILITY, EXACT_PAGE_ABILITY } from '../check-definitions/browser.ts';
import {
  decodeAssertion,
  decodeCheck,
  type DecodedHttp,
  type DecodedStep,
} from '../check-definitions/codec/index.ts';
import { OWN_SERVER_ABILITY } from '../check-definitions/http.ts';
import { SERVICE_OPTIONS_ABILITY } from '../check-definitions/services/service-kind.ts';
import { TCP_BYTES_ABILITY } from '../check-definitions/tcp.ts';
import { VENDOR_FEEDS_ABILITY } from '../check-definitions/vendor.ts';

type CheckRequest = Pick<DecodedHttp, 'url' | 'http'> & Partial<DecodedStep>;

/** An agent with this ability takes `Job.warn`. Others get the job without it. */
export const WARN_ABILITY = 'warn';

/** It takes `Job.holdUnchanged` and `Job.endsHold`. */
export const HOLD_ABILITY = 'hold-unchanged';

/** It takes `Job.overdueAfterMs`. */
export const OVERDUE_ABILITY = 'overdue';

/** It takes short jobs in its own inbox too. */
export const DIRECT_SHORT_JOBS_ABILITY = 'direct-short-jobs';

/** As a witness, it keeps the log's tail and can cross a gap; see `witness-tail.ts`. */
export const TAIL_ABILITY = 'log-tail';

/** It also keeps the newest versions of the key ring. */
export const RINGS_ABILITY = 'log-rings';

/** To cross a gap, it takes key rings as differences, and their places in several messages. */
const RING_DIFFERENCES_ABILITY = 'ring-differences';

/** It follows a server that was renamed; see `ServerMove`. */
export const MOVE_ABILITY = 'move';

/** It takes standing jobs (`repeats.ts`), and `LastResortOrder.monitors`. */
export const REPEAT_ABILITY = 'repeat';

/** The abilities that requests need, each with the test for it. */
const REQUEST_ABILITIES = Object.entries<(request: CheckRequest) => boolean>({
  'cache-bypass': ({ http }) => http.cache === 'bypass',
  idempotent: ({ http }) => http.idempotent === true,
  oauth2: ({ http }) => http.auth?.scheme === 'oauth2',
  'plain-http2': ({ url, http }) => http.version === '2' && url.startsWith('http://'),
  'step-generate': ({ generate }) => generate !== undefined,
  'step-repeat': ({ repeatEveryMs }) => repeatEveryMs !== undefined,
  'step-submit': ({ submit }) => submit !== undefined,
  'save-css': ({ save = {} }) => Object.values(save).some(({ from }) => from === 'css'),
  'save-convert': ({ save = {} }) => Object.values(save).some((value) => 'convert' in value),
});

export const AGENT_ABILITIES: readonly string[] = [
  ...LATER_CHECK_TYPES,
  'final-url',
  'page-text',
  'header-number',
  OWN_SERVER_ABILITY,
  SERVICE_OPTIONS_ABILITY,
  TCP_BYTES_ABILITY,
  BROWSER_RULES_ABILITY,
  EXACT_PAGE_ABILITY,
  VENDOR_FEEDS_ABILITY,
  ...REQUEST_ABILITIES.map(([ability]) => ability),
  WARN_ABILITY,
  HOLD_ABILITY,
  OVERDUE_ABILITY,
  TAIL_ABILITY,
  RINGS_ABILITY,
  RING_DIFFERENCES_ABILITY,
  MOVE_ABILITY,
  REPEAT_ABILITY,
  DIRECT_SHORT_JOBS_ABILITY,
];

/** The abilities without which an agent would drop the check, or run it wrongly. */
export function abilitiesFor(
  check: CheckDefinition,
  monitor: { readonly warn?: readonly Assertion[] | undefined } = {},
): string[] {
  const kind = checkKindOf(check);
  const decoded = decodeCheck(check);
  const requests = listRequests(decoded);
  const assertions = [decoded, ...requests].flatMap((one) => one.assertions);
  const lines = [...assertions, ...(monitor.warn ?? []).map(decodeAssertion)];
  return [
    ...(LATER_CHECK_TYPES.includes(kind.type) ? [kind.type] : []),
    ...(kind.abilitiesOf?.(check) ?? []),
    ...(assertions.some(({ subject }) => subject === 'url') ? ['final-url'] : []),
    ...(lines.some(({ subject }) => subject === 'text') ? ['page-text'] : []),
    ...(lines.some(({ subject }) => subject === 'number') ? ['header-number'] : []),
    ...REQUEST_ABILITIES.filter(([, needs]) => requests.some(needs)).map(([ability]) => ability),
  ];
}
