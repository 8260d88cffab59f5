/** Where the last request of an attempt went: redirects and the steps of a journey change hosts. */
import type { CheckDefinition } from '../check.ts';
import type { Step } from '../messages/result.ts';

interface Course {
  readonly response: { readonly redirects: readonly string[] } | null;
  readonly steps?: readonly Pick<Step, 'name'>[];
}

/** Does not match an origin that contains a saved value or a redacted secret. */
const ORIGIN = /^[a-z]+:\/\/(?:[^/?#@$[\]]+|\[[\da-f:.]+\](?::\d+)?)(?=[/?#]|$)/i;

/** `https://shop.example:8443`; null for checks without a URL, behind a proxy, and where it is not known. */
export function lastOriginOf(check: CheckDefinition, { response, steps }: Course): string | null {
  const request =
    check.type === 'journey'
      ? check.journey.steps.findLast(
          ({ name, always }) => always !== true && steps?.some((ran) => ran.name === name) === true,
        )
      : check;
  if (request === undefined || !('url' in request)) return null;
  if ('http' in request && request.http.proxy !== undefined) return null;
  return ORIGIN.exec(response?.redirects.at(-1) ?? request.url)?.[0].toLowerCase() ?? null;
}
