/** What a browser saw when a check failed. It travels beside the vote, which signs its digests. */
import Type, { type Static } from 'typebox';
import { checkKindOf, type CheckDefinition } from '../check-definitions/check.ts';
import { messageParserOf, parserOf } from '../parsing/parse.ts';
import { Count, Millis, Nullable, Slug, Strict, Uuid7 } from '../schema.ts';
import type { Result } from './result.ts';

/** The codes of the findings that hold the digests, as `values.sha256`. */
export const SCREENSHOT_FINDING = 'screenshot';
export const PAGE_LOG_FINDING = 'page_log';

export const MAX_SCREENSHOT_BYTES = 400_000;
export const MAX_LOGGED_ERRORS = 20;
export const MAX_LOGGED_REQUESTS = 150;

const Line = Type.String({ maxLength: 300 });

/** URLs are without their query, which may hold a token. Times count from the first step. */
export const PageLog = Strict({
  /** The page at the time of the failure. */
  url: Line,
  errors: Type.Array(
    Strict({ kind: Type.Enum(['script', 'console']), atMs: Millis, text: Line, source: Line }),
    { maxItems: MAX_LOGGED_ERRORS },
  ),
  requests: Type.Array(
    Strict({
      method: Type.String({ maxLength: 16 }),
      url: Line,
      /** `document`, `script`, `fetch`, `image` and so on. */
      type: Type.String({ maxLength: 16 }),
      startMs: Millis,
      /** Null if it had not ended. */
      durationMs: Nullable(Millis),
      status: Nullable(Type.Integer({ minimum: 0, maximum: 999 })),
      failure: Nullable(Line),
    }),
    { maxItems: MAX_LOGGED_REQUESTS },
  ),
  /** How many there were beyond those listed. */
  omitted: Strict({ errors: Count, requests: Count }),
});
export type PageLog = Static<typeof PageLog>;

export const pageLogParser = parserOf(PageLog);

export const Capture = Strict({
  v: Type.Literal(1),
  monitor: Slug,
  round: Uuid7,
  /** A JPEG file in base64. */
  screenshot: Nullable(Type.String({ maxLength: Math.ceil(MAX_SCREENSHOT_BYTES / 3) * 4 })),
  /** A `PageLog` as the JSON text whose digest the vote signs. */
  log: Type.String({ maxLength: 200_000 }),
});
export type Capture = Static<typeof Capture>;

export const captureParser = messageParserOf(Capture);

/** The digest that a result signs under this code; undefined if it has none. */
export function signedDigest(
  result: Result,
  code: typeof SCREENSHOT_FINDING | typeof PAGE_LOG_FINDING,
): string | undefined {
  const findings = result.v === 1 ? [] : (result.findings ?? []);
  return findings.find((finding) => finding.code === code)?.values['sha256']?.[0];
}

/**
 * Where a browser's `down` failed, from 0; the assertions count as a step after the last. Regions
 * agree only if they fail at the same one. Shared by coordinator and verifier.
 */
export function failedStepOf(
  result: Result,
  check: Pick<CheckDefinition, 'type'>,
): { readonly step?: number } {
  if (checkKindOf(check).agreesByStep !== true || result.outcome !== 'down') return {};
  const steps = result.v === 1 ? [] : (result.steps ?? []);
  return { step: steps.filter(({ outcome }) => outcome === 'up').length };
}
