/**
 * Between an agent and a runner, the process that drives the browser. They share one stream, on which the runner is an
 * HTTP/2 client:
 *
 *     GET /job            waits for the next `BrowserJob`
 *     CONNECT host:port   a connection of the page, which the agent makes through its guard
 *     POST /report        the job's `BrowserReport`
 *
 * The runner has no other network. It imports only types from here.
 */
import { Count, Millis, Nullable, PageLog, Strict, parserOf } from '@trustmonitor/protocol';
import type { BrowserStep, JudgementName, Locator, StepRules } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';

/** With its secrets filled in. */
export interface RunnerStep extends Omit<BrowserStep, 'fill' | 'timeoutMs'>, StepRules {
  /** How long an optional step waits for its element. */
  readonly skipAfterMs?: number;
  readonly timeoutMs: number;
  readonly element: Locator | undefined;
  readonly fill?: string;
}

export interface BrowserJob {
  readonly steps: readonly RunnerStep[];
  /** For starting the browser and for the steps. */
  readonly withinMs: number;
  /** For the screenshot after that; 0 for none. */
  readonly screenshotMs: number;
  readonly hasAssertions: boolean;
  readonly maxScreenshotBytes: number;
  readonly maxLogged: { readonly errors: number; readonly requests: number };
  readonly memoryBytes: number;
  readonly viewport: { readonly width: number; readonly height: number };
  readonly auth: { username: string; password: string; origin: string } | null;
  readonly isPhone: boolean;
  readonly block: readonly string[];
  /** The judgements that are on. `status`: no assertion judges it instead. */
  readonly judges: Readonly<Record<'status' | JudgementName, boolean>>;
  readonly verifyTls: boolean;
  /** Follows the browser's own name. */
  readonly userAgent: string;
  /** Texts and CSS selectors to cover in the screenshot. */
  readonly secrets: readonly string[];
  readonly mask: readonly string[];
}

const Text = Type.String();
const { errors, requests, omitted } = PageLog.properties;

/** Its texts are longer than those of a `PageLog`: the agent redacts them before it cuts them. */
const BrowserReport = Strict({
  /** The steps that ran. After a failure of a step, it is the last. */
  steps: Type.Array(Strict({ durationMs: Millis, status: requests.items.properties.status })),
  failure: Nullable(
    Strict({
      /** `step`: it cannot succeed. `stepTime`, `checkTime`: that time ran out. `browser`: no verdict. */
      kind: Type.Enum(['step', 'stepTime', 'checkTime', 'browser']),
      detail: Text,
    }),
  ),
  /** How long the browser waited for a processor, in all steps and in the last. */
  lostMs: Strict({ all: Millis, last: Millis }),
  /** The page's latest document. */
  document: Nullable(Strict({ status: Count, headers: Type.Record(Text, Text) })),
  metrics: Type.Record(Text, Count),
  log: Strict({
    url: Text,
    errors: Type.Array(Strict({ ...errors.items.properties, text: Text, source: Text })),
    requests: Type.Array(
      Strict({ ...requests.items.properties, url: Text, failure: Nullable(Text) }),
    ),
    omitted,
  }),
  /** A JPEG file in base64. */
  screenshot: Nullable(Text),
  /** The runner exits after this report. */
  isLast: Type.Boolean(),
});
export type BrowserReport = Static<typeof BrowserReport>;

export const reportParser = parserOf(BrowserReport);
