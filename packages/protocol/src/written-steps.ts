/** The steps of a journey, each as short as a person would have written it. */
import { completeHttp } from './checks/http.ts';
import { usualAlwaysMs } from './checks/complete-journey.ts';
import { SecretCollector } from './checks/input.ts';
import type { JourneyCheck, JourneyStep } from './checks/journey.ts';
import { formatSaved } from './checks/saved-values.ts';
import { writtenContent } from './checks/step-content.ts';
import { formatDuration } from './duration.ts';
import {
  difference,
  given,
  withoutNull,
  writtenAssertion,
  writtenAuth,
  type Fields,
} from './written-fields.ts';

export function writtenSteps(check: JourneyCheck): Fields[] {
  const { budgetMs, steps } = check.journey;
  const always = steps.filter((step) => step.always === true).length;
  const usual = settingsOf(
    completeHttp({ url: 'http://usual.invalid/' }, {}, check, new SecretCollector()).http,
  );
  return steps.map((step) => {
    const usualMs = step.always === true ? usualAlwaysMs(check.timeoutMs, always) : budgetMs;
    return given({
      name: step.name,
      always: step.always ?? null,
      timeout: step.timeoutMs === usualMs ? null : formatDuration(step.timeoutMs),
      request: requestOf(step, usual),
      assertions: writtenAssertions(step),
      save: step.save === undefined ? null : mapped(step.save, formatSaved),
    });
  });
}

function settingsOf(http: JourneyStep['http']): Fields {
  return withoutNull({ ...http, auth: writtenAuth(http.auth), captureBody: null });
}

function requestOf({ url, http, content }: JourneyStep, usual: Fields): Fields {
  const method = content === undefined ? 'GET' : 'POST';
  const settings = difference(settingsOf(http), { ...usual, method });
  return { url, ...settings, ...(content === undefined ? {} : writtenContent(content)) };
}

/** Omits the default assertion of a step. */
function writtenAssertions({ assertions }: JourneyStep): unknown[] | null {
  const written = assertions.map(writtenAssertion);
  const asked = assertions.filter(({ subject }) => subject === 'status').length;
  const rest = asked === 1 && written[0] === 'status < 400' ? written.slice(1) : written;
  return rest.length === 0 ? null : rest;
}

function mapped<T>(fields: Readonly<Record<string, T>>, write: (value: T) => string): Fields {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, write(value)]));
}
