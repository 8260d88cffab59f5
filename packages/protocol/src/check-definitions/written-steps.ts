/** Converts a journey's steps to their shortest equivalent input. */
import { completeHttp, writtenHttp } from './http.ts';
import { defaultAlwaysMs } from './complete-journey.ts';
import { BUILT_IN_VALUES } from './generated-values.ts';
import { SecretCollector } from './input.ts';
import { writtenAssertion } from './assertion-text.ts';
import type { DecodedJourney, DecodedStep } from './codec/index.ts';
import { formatSaved } from './saved-values.ts';
import { writtenContent } from './step-content.ts';
import { formatDuration } from '../values/duration.ts';
import { difference, given, type Fields } from './written-fields.ts';
import { mapValues, pickBy } from '../values/objects.ts';

export function writtenSteps(check: DecodedJourney): Fields[] {
  const { budgetMs, steps } = check.journey;
  const always = steps.filter((step) => step.always === true).length;
  const plain = { secrets: new SecretCollector(), evidence: undefined };
  const usual = writtenHttp(completeHttp({ url: 'http://usual.invalid/' }, {}, plain).http);
  return steps.map((step) => {
    const defaultMs = step.always === true ? defaultAlwaysMs(check.timeoutMs, always) : budgetMs;
    const generate = pickBy(step.generate ?? {}, (_how, name) => !BUILT_IN_VALUES.has(name));
    return given({
      name: step.name,
      always: step.always ?? null,
      timeout: step.timeoutMs === defaultMs ? null : formatDuration(step.timeoutMs),
      repeatEvery: step.repeatEveryMs === undefined ? null : formatDuration(step.repeatEveryMs),
      generate: Object.keys(generate).length === 0 ? null : generate,
      request: requestOf(step, usual),
      assertions: writtenAssertions(step),
      save: step.save === undefined ? null : mapValues(step.save, formatSaved),
    });
  });
}

function requestOf({ url, submit, http, content }: DecodedStep, usual: Fields): Fields {
  const method = content === undefined ? 'GET' : 'POST';
  const settings = difference(writtenHttp(http), { ...usual, method });
  const target = submit === undefined ? { url } : { submit };
  return { ...target, ...settings, ...(content === undefined ? {} : writtenContent(content)) };
}

/** Omits the default assertion of a step. */
function writtenAssertions({ assertions }: DecodedStep): unknown[] | null {
  const written = assertions.map(writtenAssertion);
  const asked = assertions.filter(({ subject }) => subject === 'status').length;
  const rest = asked === 1 && written[0] === 'status < 400' ? written.slice(1) : written;
  return rest.length === 0 ? null : rest;
}
