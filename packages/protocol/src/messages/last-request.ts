/** Where the last request of an attempt went: redirects and the steps of a journey change hosts. */
import { checkKindOf, type CheckDefinition } from '../check-definitions/check.ts';
import type { Step } from './result.ts';
import type { CheckRequest } from '../check-definitions/kind.ts';

interface Course {
  readonly response: { readonly redirects: readonly string[] } | null;
  readonly steps?: readonly Pick<Step, 'name'>[];
}

/** Does not match an origin that contains a saved value or a redacted secret. */
const ORIGIN = /^[a-z]+:\/\/(?:[^/?#@$[\]]+|\[[\da-f:.]+\](?::\d+)?)(?=[/?#]|$)/i;

/** `https://shop.example:8443`; null for checks without a URL, behind a proxy, and where it is not known. */
export function lastOriginOf(check: CheckDefinition, { response, steps }: Course): string | null {
  const url = lastUrlOf(check, steps);
  if (url === null) return null;
  return ORIGIN.exec(response?.redirects.at(-1) ?? url)?.[0].toLowerCase() ?? null;
}

function lastUrlOf(check: CheckDefinition, steps: Course['steps'] = []): string | null {
  const requests = checkKindOf(check).requestsOf?.(check);
  if (requests === undefined) return 'url' in check ? check.url : null;
  const counts = ({ name, always }: CheckRequest): boolean =>
    name === undefined || (always !== true && steps.some((ran) => ran.name === name));
  const last = requests.findLast(counts);
  return last === undefined || last.http.proxy !== undefined ? null : last.url;
}
