/** A webhook of Uptime Kuma with its own body (webhook.js) -> a channel of the type `template`. */
import type { AddNote } from '../notes.ts';
import { fieldsOf, jsonOf, textOf, type Fields } from '../values.ts';
import { STATE_WORDS } from './renderings.ts';
import { translate } from './translate.ts';

/** A body is sent for every kind of message. Only an outage and its recovery get Kuma's words, and the rest our title. */
const VARIABLES = [
  '{% assign monitor_name = message.monitor.name | default: subject %}{% assign target = message.monitor.target | default: "" %}',
  '{% assign state = "⚠️ Notice" %}{% assign detail = title %}{% assign msg = title %}',
  `{% if message.type == "incident.opened" %}{% assign state = "${STATE_WORDS.down}" %}{% assign detail = message.reason %}`,
  `{% elsif message.type == "incident.resolved" and message.verdict == "up" %}{% unless message.verdictNow %}{% assign state = "${STATE_WORDS.up}" %}{% assign detail = "OK" %}{% endunless %}{% endif %}`,
  '{% if detail != title %}{% capture msg %}[{{ monitor_name }}] [{{ state }}] {{ detail }}{% endcapture %}{% endif %}',
].join('');
const KNOWN = ['monitor.name', 'monitor.target', 'msg', 'state', 'detail'];

/** Kuma's authors write `"{{ msg }}"`, which a quote in the text would break. */
const ESCAPES = ['monitor_name', 'target', 'msg', 'detail']
  .map((name) => `{% assign ${name} = ${name} | replace: '"', "'" | replace: "\\\\", "/" %}`)
  .join('');

/** Null unless its body says here what it says in Kuma. A branch for "not down" would call a warning up. */
export function translateWebhookBody(config: Fields): string | null {
  const template = textOf(config['webhookCustomBody']);
  const isPosted = (textOf(config['httpMethod']) ?? 'post').toLowerCase() === 'post';
  if (config['webhookContentType'] !== 'custom' || template === null || !isPosted) return null;
  const { body, used, hasBranches, faults } = translate(template);
  if (faults.size > 0 || hasBranches || [...used].some((one) => !KNOWN.includes(one))) return null;
  const renamed = body.replaceAll(/\{[{%].*?[%}]\}/gs, (tag) =>
    tag.replaceAll('monitor.name', 'monitor_name').replaceAll('monitor.target', 'target'),
  );
  return VARIABLES + (isJson(template) ? ESCAPES : '') + renamed;
}

const isJson = (template: string): boolean => /^\s*(?:\{\s*"|\[\s*[{"])/.test(template);

export function readWebhook(config: Fields, note: AddNote): Fields {
  const headers = Object.entries(fieldsOf(jsonOf(textOf(config['webhookAdditionalHeaders']))));
  const isType = ([name]: [string, unknown]): boolean => name.toLowerCase() === 'content-type';
  const others = headers.filter((one) => !isType(one)).map(([name]) => name);
  if (others.length > 0)
    note(
      `the headers ${others.join(', ')} were left out: write \`headers\`, with a secret as {{ token }}`,
    );
  // Without one, Kuma's client calls any text a form.
  const type = textOf(headers.find(isType)?.[1]) ?? 'application/x-www-form-urlencoded';
  return {
    type: 'template',
    url: { secretRef: 'url' },
    body: translateWebhookBody(config),
    headers: { 'content-type': type },
  };
}
