/** What a check definition, and so its evidence, shows in clear. */
import { hasBuiltInName } from '../check-definitions/codec/index.ts';
import { isListed, looksSecret, secretFieldsIn } from '../check-definitions/looks-secret.ts';
import type { CheckDefinition } from '../check-definitions/check.ts';

/** The part of a monitor that decides what it shows. */
export interface Exposing {
  readonly check: CheckDefinition;
  readonly publicFields?: readonly string[];
}

export interface ShownValue {
  /** The names that lead to it, such as `['http', 'headers', 'accept']`. */
  readonly path: readonly string[];
  /** Null for a secret, of which only the place is shown. */
  readonly value: string | null;
}

/** Every text, number and switch in a definition or a result. */
export function shownValues(value: unknown, path: readonly string[] = []): ShownValue[] {
  if (typeof value === 'string') return [{ path, value }];
  if (value === null || value === undefined) return [];
  if (typeof value !== 'object') return [{ path, value: JSON.stringify(value) }];
  if ('secretRef' in value) return [{ path, value: null }];
  return Object.entries(value).flatMap(([name, member]) => shownValues(member, [...path, name]));
}

/** Definitions keep what they send under these names, whatever their type. */
const NAMED_VALUES: ReadonlySet<string> = new Set(['headers', 'fields', 'arguments']);
const TEXTS: ReadonlySet<string> = new Set(['url', 'body', 'send', 'text']);

/**
 * The names of values that look like secrets, are not marked public, and stand in the definition in clear: in a monitor
 * that an earlier release stored, or in a place that cannot hold a secret.
 */
export function exposedSecrets({ check, publicFields = [] }: Exposing): string[] {
  // Their arguments are not the user's: the types conceal what is secret.
  if (hasBuiltInName(check)) return [];
  // Not from its description: the console's first load has this function, and the descriptions would add 45 kB.
  const isJourney = 'journey' in check;
  const names = shownValues(check).flatMap(({ path, value }) => {
    if (value === null) return [];
    const [name = '', parent = ''] = path.toReversed();
    // A value that a step saves is not in the definition.
    if (NAMED_VALUES.has(parent)) {
      return looksSecret(name, value) && !(isJourney && value.includes('${')) ? [name] : [];
    }
    const text = isJourney ? value.replace(/[^"&=<>?]{0,64}\$\{\w{1,64}\}[^"&<]*/g, '') : value;
    return TEXTS.has(name) ? secretFieldsIn(text) : [];
  });
  return [...new Set(names)].filter((name) => !isListed(name, publicFields));
}
