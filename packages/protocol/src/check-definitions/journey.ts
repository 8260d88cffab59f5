/** `journey`: a sequence of HTTP requests that can reuse values from responses. */
import { writtenSteps } from './written-steps.ts';
import { decodeCheck } from './codec/index.ts';
import { completeJourney } from './complete-journey.ts';
import { embeddedInAuth } from './http.ts';
import { JourneyCheck, StepsInput, type JourneyStep } from './journey-schema.ts';
import type { Embedded } from './embedded.ts';
import { checkKind, PROBE_SUBJECTS } from './kind.ts';
import { fillIn } from './saved-values.ts';

export { JourneyCheck, type JourneyStep, StepInput } from './journey-schema.ts';

/** The step that a pointer into the definition lies in, and the rest of the pointer. */
export function stepAt(
  { journey }: JourneyCheck,
  pointer: string,
): { step: JourneyStep; rest: string } | null {
  const [, index, rest = ''] = /^\/journey\/steps\/(\d+)(.*)$/.exec(pointer) ?? [];
  const step = journey.steps[Number(index)];
  return step === undefined ? null : { step, rest };
}

function embeddedInStep(step: JourneyStep, i: number): Embedded[] {
  const { assertions, url, http, submit, save = {}, generate = {} } = step;
  const at = `/journey/steps/${i}`;
  const filled = fillIn(url, (_name, place) => (place === 0 ? 'https://saved.invalid' : 'x'));
  return [
    { pointer: at, assertions },
    { pointer: `${at}/url`, url: filled },
    { pointer: `${at}/http/tls`, tls: http.tls },
    ...embeddedInAuth(http.auth, at),
    ...(submit === undefined ? [] : [{ pointer: `${at}/submit`, selector: submit }]),
    ...Object.entries(generate).flatMap(([name, how]) =>
      how.type === 'totp' ? [{ pointer: `${at}/generate/${name}/key`, totpKey: how.key }] : [],
    ),
    ...Object.entries(save).flatMap(([name, value]) => {
      const pointer = `${at}/save/${name}`;
      return [
        ...(value.from === 'json' ? [{ pointer, jsonPath: value.path }] : []),
        ...(value.from === 'css' ? [{ pointer, selector: value.selector }] : []),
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
  editor: { steps: 'requests' },
  schemes: [],
  input: { steps: StepsInput },
  definition: JourneyCheck,
  // For the whole journey; steps have separate assertions.
  subjects: PROBE_SUBJECTS,
  uses: ['ipFamily', 'evidence'],
  changesHost: true,
  publishesExcerpts: ({ journey }) =>
    journey.steps.every(({ http }) => http.captureBody === 'excerpt'),
  complete: completeJourney,
  written: (check) => ({
    steps: writtenSteps(decodeCheck(check)),
    evidence: { captureBody: check.journey.steps[0]?.http.captureBody ?? 'hash' },
  }),
  describeTarget: ({ journey: { steps } }) =>
    `${steps[0]?.url ?? ''} (${steps.length === 1 ? '1 step' : `${steps.length} steps`})`,
  stepsOf: ({ journey }) => journey.steps,
  requestsOf: ({ journey }) => journey.steps,
  urlsOf: ({ journey }) => journey.steps.map(({ url }) => url),
  embeddedIn: ({ journey }) => journey.steps.flatMap(embeddedInStep),
});
