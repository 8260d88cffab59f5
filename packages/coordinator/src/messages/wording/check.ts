/** Refuses a wrong wording when it is saved. */
import { parseLiquid } from '@trustmonitor/channels';
import { listTemplates, TrustMonitorError, type Wording } from '@trustmonitor/protocol';
import { LocalTime } from '../local-time.ts';
import { buildStory } from '../story.ts';
import { writeExample } from './example.ts';
import { LIMITS, explainFailure } from './reword.ts';
import { listVariables, STATUSES, withLabels, WORDING_KINDS, type Variables } from './variables.ts';

/** Throws `input.invalid` with the pointer of the field, below `/wording`. */
export function checkWording(wording: Wording = {}): void {
  for (const { pointer: below, source } of listTemplates(wording)) {
    try {
      tryTemplate(source);
    } catch (cause) {
      const [pointer, detail] = [`/wording${below}`, explainFailure(cause)];
      throw new TrustMonitorError('input.invalid', `the wording cannot be used: ${detail}`, {
        where: pointer,
        cause,
        fields: [{ pointer, detail }],
        hint: 'Write it in Liquid, such as Outage: {{ monitor.name }}.',
      });
    }
  }
}

function tryTemplate(source: string): void {
  const template = parseLiquid(source);
  const example = writeExample(0);
  const values = withLabels(
    listVariables(buildStory(example), example, new LocalTime(0)),
    template,
  );
  for (const path of template.listVariables()) requireKnown(path, values);
  const endMs = performance.now() + LIMITS.timeMs;
  for (const kind of WORDING_KINDS)
    for (const status of STATUSES)
      for (const reminder of [false, true]) {
        const limits = { ...LIMITS, timeMs: endMs - performance.now() };
        template.render({ ...values, kind, status, reminder }, limits);
      }
}

/** Rendering would miss a misspelt name in a condition, or in a branch that it does not take. */
function requireKnown([name, member]: readonly unknown[], values: Variables): void {
  const isOfMonitor = name === 'monitor' && typeof member === 'string';
  const [prefix, word, known] = isOfMonitor
    ? ['monitor.', member, Object.keys(values.monitor)]
    : ['', String(name), Object.keys(values)];
  if (known.includes(word)) return;
  const choices = known.map((one) => prefix + one).join(', ');
  throw new Error(`there is no variable ${prefix}${word}: use ${choices}`);
}
