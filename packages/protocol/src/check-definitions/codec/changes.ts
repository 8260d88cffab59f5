/** A signed report names each edit by its path in the definition, so it compares definitions and not checks. */
import type { CheckCommon } from '../common.ts';
import type { Fields } from '../written-fields.ts';
import { decodeRetries } from './requests.ts';
import { listSpellings } from './spellings.ts';
import { decodeType } from './types.ts';

/** The definition with the settings that its values stand for: a `maxRedirects` of 5 may mean 20. */
export function spellOut(definition: CheckCommon): Fields {
  const meant = JSON.parse(JSON.stringify(definition)) as Fields;
  const find = (keys: readonly string[]) =>
    keys.reduce((value, key) => value[key] as Fields, meant);
  for (const { path, name, value } of listSpellings(definition)) {
    const keys = path.split('.');
    const [key = '', parent] = [keys.at(-1), find(keys.slice(0, -1))];
    if (name === 'maxRedirects') parent[key] = Number(value);
    else if (name === 'cache' || keys.at(-2) === 'mask') {
      Reflect.deleteProperty(parent, key);
      find(keys.slice(0, -2))[name] = value;
    }
  }
  return { ...meant, retries: decodeRetries(definition.retries) };
}

/** The fields whose change is told as a change of the target. */
export const listTargetFields = (definition: { readonly type: string }): string[] => [
  ...['url', 'host', 'port'],
  ...(decodeType(definition) === 'composite' ? ['assertions'] : []),
];
