/**
 * Judgements that a release added, and that an owner could dispute. Each is on for a new monitor, and off for one that
 * was stored before, until `strict` says otherwise. A revision stores those that are on, so a new row here needs no
 * migration. They are no part of the signed check, which released agents and verifiers must go on reading.
 */
import Type, { type Static, type TBoolean, type TOptional } from 'typebox';
import {
  checkKindOf,
  isProbed,
  listRequests,
  type CheckDefinition,
} from '../check-definitions/check.ts';
import { decodeCheck } from '../check-definitions/codec/index.ts';
import { Strict } from '../schema.ts';
import { SERVICE_LABEL } from '../selectors/service.ts';
import { mapValues } from '../values/objects.ts';

interface Concerned {
  readonly check: CheckDefinition;
  readonly labels?: Readonly<Record<string, string>>;
}

interface Judgement {
  readonly since: string;
  /** Sentences for the offers of `plan` and the console, and for the docs. */
  readonly on: string;
  readonly off: string;
  /** Whether it could change the verdict of this monitor, which has it off. For any other monitor it is on. */
  readonly concerns: (monitor: Concerned) => boolean;
}

const sendsRequests = ({ check }: Concerned): boolean =>
  listRequests(decodeCheck(check)).length > 0;

const speaksHttp = (monitor: Concerned): boolean =>
  sendsRequests(monitor) || 'websocket' in monitor.check || 'grpc' in monitor.check;

/** Whether regions can differ: not for a heartbeat, nor where each round asks only one. */
export const isCheckedByRegions = ({ check }: Concerned): boolean =>
  isProbed(check) && checkKindOf(check).spacingMs === undefined;

export const JUDGEMENTS = {
  wholeBody: {
    since: '0.3.0',
    on: 'A body that does not end in time is down, unless it is a stream.',
    off: 'It is up, unless it has a declared length or an assertion reads it.',
    concerns: sendsRequests,
  },
  rateLimit: {
    since: '0.3.0',
    on: 'HTTP 429 raises a warning, and is not down.',
    off: 'The assertions judge it like any status.',
    concerns: speaksHttp,
  },
  botChallenge: {
    since: '0.3.0',
    on: 'A bot challenge raises a warning, and is neither up nor down.',
    off: 'The assertions judge it like any response.',
    concerns: speaksHttp,
  },
  shownPage: {
    since: '0.4.0',
    on: 'A browser step that ends on a page with a status from 400 is down.',
    off: 'Only the status that `open` is answered with counts.',
    concerns: ({ check }) => 'browser' in check,
  },
  visibleContent: {
    since: '0.4.0',
    on: 'A white page is down, and `expect` does not see what is transparent or clipped away.',
    off: 'A white page is up, and such elements are visible.',
    concerns: ({ check }) => 'browser' in check,
  },
  forwardingPage: {
    since: '0.5.0',
    on: 'A last page that forwards within 5 seconds is followed.',
    off: 'It is judged at once.',
    concerns: ({ check }) => 'browser' in check && !check.browser.steps.at(-1)?.expect,
  },
  hiddenContent: {
    since: '0.5.0',
    on: 'Content off the page, under a blank cover or in a transparent frame is not visible.',
    off: 'It is visible.',
    concerns: ({ check }) => 'browser' in check,
  },
  regionalOutage: {
    since: '0.8.0',
    on: 'Regions of two voting groups that fail for a minute are routed like an outage.',
    off: 'They raise a warning, which does not page.',
    concerns: isCheckedByRegions,
  },
  refusedReads: {
    since: '0.8.0',
    on: 'A Redis or MySQL server that answers, but refuses to read data, is down.',
    off: 'It raises a warning.',
    concerns: ({ check }) => checkKindOf(check).triesToRead === true,
  },
  requestOutcomes: {
    since: '0.9.0',
    on: 'An SLO on traffic counts abandoned requests as bad, and leaves out health checks.',
    off: 'It counts every request, and only a 5xx is bad.',
    concerns: ({ labels }) => labels?.[SERVICE_LABEL] !== undefined,
  },
} as const satisfies Readonly<Record<string, Judgement>>;

export type JudgementName = keyof typeof JUDGEMENTS;
export const JUDGEMENT_NAMES = Object.keys(JUDGEMENTS) as readonly JudgementName[];

/** These are on for every monitor. Exported files name them, so `strict` accepts the names, whatever their value. */
export const ALWAYS_ON = [
  'plainHttp2',
  'redirectLimit',
  'secretDetection',
  'lateScripts',
  'lateHandlers',
  'hostPort',
] as const;

/** The judgements that are off. Any name passes, because a later release has more. */
export const Lenient = Type.Array(Type.String({ maxLength: 64 }), { minItems: 1, maxItems: 256 });

/** A monitor, a job, or the context of a probe. */
export interface Judged {
  readonly lenient?: readonly string[] | undefined;
}

export const isStrictAbout = ({ lenient }: Judged, name: JudgementName): boolean =>
  lenient?.includes(name) !== true;

/** For a job. Only the coordinator judges regional outages and SLOs. */
export function pickForAgents({ lenient: all }: Judged): { lenient: string[] } | undefined {
  const lenient = all?.filter((name) => name !== 'regionalOutage' && name !== 'requestOutcomes');
  return lenient === undefined || lenient.length === 0 ? undefined : { lenient };
}

const NoChoice = Type.Optional(
  Type.Boolean({ deprecated: true, description: 'Has no effect, because it is always on.' }),
);

const CHOICES: Record<string, TOptional<TBoolean>> = {
  ...mapValues(JUDGEMENTS, ({ on }) => Type.Optional(Type.Boolean({ description: on }))),
  ...Object.fromEntries(ALWAYS_ON.map((name) => [name, NoChoice])),
};
const Choices = Strict(CHOICES);

export const StrictInput = Type.Union([Type.Literal(true), Choices], {
  description:
    'Turns stricter judgements on or off by name. `true` turns on all, also future ones.',
});
export type StrictInput = true | Static<typeof Choices>;

/** By the first of the settings that says anything about it. */
export function findChoice(
  name: string,
  ...settings: readonly (StrictInput | undefined)[]
): boolean | undefined {
  return settings
    .map((strict) => strict === true || strict?.[name])
    .find((choice) => choice !== undefined);
}

export const writeChoices = (names: readonly string[], isOn: boolean): Record<string, boolean> =>
  Object.fromEntries(names.map((name) => [name, isOn]));

/** Lists those of the judgements in `off` that concern the monitor as its `lenient`. */
export function withLenience<M extends Concerned>(
  monitor: M,
  off: readonly JudgementName[],
): M & { lenient?: string[] } {
  const lenient = off.filter((name) => JUDGEMENTS[name].concerns(monitor));
  return lenient.length === 0 ? monitor : { ...monitor, lenient };
}
