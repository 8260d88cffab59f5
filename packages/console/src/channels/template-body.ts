/** A webhook's Liquid template as fields, if it is JSON whose values may be variables. */
import { attempt } from '../model/errors.ts';
import { asFields, type Fields } from '../model/fields.ts';

/** Among the fields, a variable is this text. */
const variable = (name: string): string => `{{ ${name} | json }}`;

export const VARIABLES = Object.entries({
  title: 'Alert title',
  text: 'Alert text',
  status: 'Alert status',
  severity: 'Severity',
  subject: 'Subject',
  key: 'Deduplication key',
  at: 'Time of the message',
  since: 'Start of the problem',
  links: 'Links',
  message: 'Whole event',
  token: 'This channel’s token',
}).map(([name, words]) => ({ words, initial: variable(name) }));

const STRING_OR_VARIABLE = /"(?:[^"\\]|\\.)*"|\{\{\s*([\w.]+)\s*\|\s*json\s*\}\}/g;

export const templateOf = (fields: Fields): string =>
  JSON.stringify(fields, null, 2).replace(STRING_OR_VARIABLE, (text) =>
    /^"\{\{ [\w.]+ \| json \}\}"$/.test(text) ? text.slice(1, -1) : text,
  );

export const FIRST_TEMPLATE = templateOf({ text: variable('title') });

/** Null unless the fields give the same template again, apart from its spacing. */
export function templateFields(template: string): Fields | null {
  if (template.trim() === '') return {};
  const json = template.replace(STRING_OR_VARIABLE, (text, name?: string) =>
    name === undefined ? text : `"${variable(name)}"`,
  );
  const fields = asFields(attempt((): unknown => JSON.parse(json)));
  return templateOf(fields).replace(/\s/g, '') === template.replace(/\s/g, '') ? fields : null;
}
