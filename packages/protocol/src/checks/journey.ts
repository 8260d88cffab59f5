/** `journey`: a sequence of HTTP requests that can reuse values from responses. */
import Type, { type Static } from 'typebox';
import { Assertion, AssertionsInput } from '../assertion.ts';
import { Strict } from '../schema.ts';
import { writtenText } from '../text.ts';
import { CheckCommon, SecretRef, SentText } from './common.ts';
import { HttpInput, HttpSettings, requestDestination } from './http.ts';
import { DurationInput, TextInput } from './input.ts';
import { fillIn, SAVED_NAME, SavedValue } from './saved-values.ts';
import { ALSO_REACHED, type Destination, type SecretPlace } from './destination.ts';
import { checkKind, PROBE_SUBJECTS, type Embedded } from './kind.ts';
import { completeJourney } from './complete-journey.ts';
import { writtenSteps } from '../written-steps.ts';

const MAX_STEPS = 32;
const StepName = Type.String({ minLength: 1, maxLength: 100 });
const FieldName = Type.String({ minLength: 1, maxLength: 256 });
const Name = Type.String({ pattern: SAVED_NAME });

/** Content whose parts are filled in one by one, so that no value can change its structure. */
export const StepContent = Type.Union([
  Strict({
    as: Type.Literal('json'),
    /** JSON, with `null` in place of each secret. */
    text: Type.String({ maxLength: 65_536 }),
    /** Keyed by JSON pointer. */
    secrets: Type.Optional(Type.Record(Type.String({ maxLength: 1_024 }), SecretRef)),
  }),
  Strict({ as: Type.Literal('form'), fields: Type.Record(FieldName, SentText) }),
]);
export type StepContent = Static<typeof StepContent>;

/** Its strings may contain `${name}`: see `saved-values.ts`. */
export const JourneyStep = Strict({
  name: StepName,
  /** Runs even after a failure, and never affects the verdict. */
  always: Type.Optional(Type.Literal(true)),
  timeoutMs: Type.Integer({ minimum: 50, maximum: 300_000 }),
  url: Type.String({
    pattern: '^(?:https?://|\\$\\{)',
    patternErrorMessage: 'must start with http://, https:// or a saved URL such as ${next}',
    maxLength: 2_048,
  }),
  http: HttpSettings,
  /** Absent unless the step sends `json` or `form`. */
  content: Type.Optional(StepContent),
  assertions: Type.Array(Assertion, { maxItems: 64 }),
  save: Type.Optional(Type.Record(Name, SavedValue)),
});
export type JourneyStep = Static<typeof JourneyStep>;

export const JourneyCheck = Strict({
  type: Type.Literal('journey'),
  ...CheckCommon,
  journey: Strict({
    /** The part of `timeoutMs` for steps that affect the verdict. The rest is for `always` steps. */
    budgetMs: Type.Integer({ minimum: 50, maximum: 300_000 }),
    steps: Type.Array(JourneyStep, { minItems: 1, maxItems: MAX_STEPS }),
  }),
});
export type JourneyCheck = Static<typeof JourneyCheck>;

/** The cast keeps `description` visible to schema consumers. */
const AnyJson = Type.Unknown({
  description: 'A JSON body. Any string may be `{ secret: VALUE }`.',
}) as Type.TUnknown & { readonly description: string };

export const StepInput = Strict({
  name: writtenText(StepName),
  always: Type.Optional(
    Type.Boolean({
      description: 'Run even after a failure, to clean up. Never affects the verdict.',
    }),
  ),
  timeout: Type.Optional(DurationInput),
  request: Strict({
    url: Type.String({ minLength: 1, maxLength: 2_048 }),
    ...HttpInput.properties,
    json: Type.Optional(AnyJson),
    form: Type.Optional(
      Type.Record(FieldName, TextInput, {
        description: 'Fields, sent as an HTML form sends them.',
      }),
    ),
  }),
  assertions: Type.Optional(AssertionsInput),
  save: Type.Optional(
    Type.Record(
      Type.String({ maxLength: 64 }),
      Type.Union([Type.String({ maxLength: 4_096 }), SavedValue]),
      {
        description: 'Values for later steps, by name: `token: json($.access_token)`.',
      },
    ),
  ),
});
export type StepInput = Static<typeof StepInput>;

export const StepsInput = Type.Array(StepInput, { minItems: 1, maxItems: MAX_STEPS });

/** The step that a pointer into the definition lies in, and the rest of the pointer. */
export function stepAt(
  { journey }: JourneyCheck,
  pointer: string,
): { step: JourneyStep; rest: string } | null {
  const [, index, rest = ''] = /^\/journey\/steps\/(\d+)(.*)$/.exec(pointer) ?? [];
  const step = journey.steps[Number(index)];
  return step === undefined ? null : { step, rest };
}

/** A step's response may hold data obtained with a secret, and can be sent to any other step. */
function journeyDestination(check: JourneyCheck, place: SecretPlace): Destination {
  const found = stepAt(check, place.pointer);
  const reached = check.journey.steps
    .flatMap(({ url }) => /^https?:\/\/[^/?#]+/.exec(url)?.[0] ?? [])
    .map((url) => [`${ALSO_REACHED}${place.originOf(url)}`, true] as const);
  return { ...(found && requestDestination(found.step, place)), ...Object.fromEntries(reached) };
}

function embeddedInStep({ assertions, url, http, save = {} }: JourneyStep, i: number): Embedded[] {
  const at = `/journey/steps/${i}`;
  const filled = fillIn(url, (_name, place) => (place === 0 ? 'https://saved.invalid' : 'x'));
  return [
    { pointer: at, assertions },
    { pointer: `${at}/url`, url: filled },
    { pointer: `${at}/http/tls`, tls: http.tls },
    ...Object.entries(save).flatMap(([name, value]) => {
      const pointer = `${at}/save/${name}`;
      return [
        ...(value.from === 'json' ? [{ pointer, jsonPath: value.path }] : []),
        ...(value.matches === undefined ? [] : [{ pointer, pattern: value.matches }]),
      ];
    }),
  ];
}

export const JOURNEY = checkKind('journey', {
  label: 'Journey',
  hint: 'requests in a row, such as a login',
  since: '0.2.0',
  target: null,
  schemes: [],
  input: { steps: StepsInput },
  definition: JourneyCheck,
  // For the whole journey; steps have separate assertions.
  subjects: PROBE_SUBJECTS,
  uses: ['ipFamily', 'evidence'],
  complete: completeJourney,
  written: (check) => ({
    steps: writtenSteps(check),
    evidence: { captureBody: check.journey.steps[0]?.http.captureBody ?? 'hash' },
  }),
  describeTarget: ({ journey: { steps } }) =>
    `${steps[0]?.url ?? ''} (${steps.length === 1 ? '1 step' : `${steps.length} steps`})`,
  destinationOf: journeyDestination,
  embeddedIn: ({ journey }) => journey.steps.flatMap(embeddedInStep),
});
