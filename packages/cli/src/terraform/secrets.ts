/**
 * Terraform hides an attribute as a whole, and leaves a hidden one out of a generated configuration. So an
 * attribute that mostly holds no secret has a `plain_` twin, and an import's secrets stay until they are set.
 */
import { fieldName, type Path } from '@trustmonitor/import/monitors-file';
import { isListed, looksSecret, secretFieldsIn } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { hasUnknown, listLeaves, UNKNOWN, type Wire } from './cty.ts';
import { warn } from './diagnostics.ts';
import type { Fault } from './kinds/kind.ts';
import type { Diagnostic } from './messages.ts';
import { findTwin, snakeCase, type Field } from './schema.ts';
import { isBlock, mapFields, readField } from './values.ts';

interface Attribute {
  readonly field: Field;
  readonly twin: Field | undefined;
  /** The block that has it. */
  readonly wire: Wire;
  readonly path: Path;
}

/** The inputs in all blocks that are present. */
function listAttributes(fields: readonly Field[], wire: Wire, above: Path = []): Attribute[] {
  return fields.flatMap((field) => {
    const [value, path] = [wire[field.name], [...above, field.key]];
    if (field.block !== null) return isBlock(value) ? listAttributes(field.block, value, path) : [];
    return field.use === 'output' ? [] : [{ field, twin: findTwin(fields, field), wire, path }];
  });
}

/** The secrets that have a value, or that have none. */
export const listSecrets = (fields: readonly Field[], wire: Wire, areSet: boolean): string[] =>
  listAttributes(fields, wire)
    .filter(({ field, twin }) => field.isSensitive && twin === undefined)
    .filter(({ field, wire: block }) => (readField(field, block) !== null) === areSet)
    .map(({ path }) => path.join('.'));

/** The configuration, with what an import has added to the state and the configuration cannot have. */
export function keepImported(
  fields: readonly Field[],
  prior: Wire,
  config: Wire,
  kept: readonly string[],
  above = '',
): Wire {
  return mapFields(fields, (field) => {
    const [before, after] = [prior[field.name], config[field.name]];
    const path = above + field.key;
    if (field.block !== null && isBlock(before) && isBlock(after))
      return keepImported(field.block, before, after, kept, `${path}.`);
    if (field.block !== null || after !== null || before === null) return after;
    const twin = findTwin(fields, field);
    if (twin === undefined) return kept.includes(path) ? before : null;
    // An import fills both twins. The one that is not configured stays as long as they agree.
    const wanted = readField(twin, config);
    if (hasUnknown(wanted)) return UNKNOWN;
    return isDeepStrictEqual(wanted, readField(field, prior)) ? before : null;
  });
}

export function findPlainFaults(fields: readonly Field[], config: Wire): Fault[] {
  return listAttributes(fields, config).flatMap(({ field, twin, wire, path }) => {
    const value = field.isPlain ? readField(field, wire) : null;
    if (twin === undefined || value === null) return [];
    if (wire[twin.name] !== null)
      return { path, what: `Set either ${twin.name} or ${field.name}, not both.` };
    const hasSecret = listLeaves(value).some((leaf) => leaf.path.at(-1) === 'secret');
    return hasSecret
      ? { path, what: `Plans show ${field.name}: with a secret, write ${twin.name}.` }
      : [];
  });
}

const PASSWORD_IN_URL = /:\/\/[^/\s:@]*:[^/\s@]+@/;
const PLACES_FOR_URL = 'http.auth, http.query, or a password such as postgres.password';
const NAMED_VALUES = ['headers', 'query', 'arguments', 'parameters', 'json', 'form'];

/** A warning for each visible attribute that seems to hold a secret. It names no line, which Terraform would print. */
export function warnOfPrinted(fields: readonly Field[], planned: Wire): Diagnostic[] {
  const listed = [planned['public_fields']].flat().filter((name) => typeof name === 'string');
  const isSecret = (field: Field, path: Path, text: string): boolean => {
    const [name = '', parent = ''] = path.toReversed();
    if (name === 'secretRef' || text.includes('${')) return false;
    const isScanned = field.isPlain || /^\w+:\/\/\S+$/.test(text);
    const names = [
      ...(isScanned ? secretFieldsIn(text) : []),
      ...(field.isPlain && NAMED_VALUES.includes(parent) && looksSecret(name, text) ? [name] : []),
    ];
    return PASSWORD_IN_URL.test(text) || names.some((one) => !isListed(one, listed));
  };
  return listAttributes(fields, planned).flatMap(({ field, twin, wire, path }) => {
    const leaves = field.isSensitive ? [] : listLeaves(readField(field, wire), path);
    const hasSecret = leaves.some(
      (leaf) => typeof leaf.value === 'string' && isSecret(field, leaf.path, leaf.value),
    );
    if (!hasSecret) return [];
    const name = fieldName([...path.slice(0, -1).map(snakeCase), field.name]);
    const place = twin?.name ?? (name === 'url' ? PLACES_FOR_URL : null);
    const move = place === null ? '' : `Move the secret to ${place}, which plans hide. `;
    const detail = `${move}Terraform also hides a value that is wrapped in sensitive().`;
    return warn(`${name} seems to hold a secret, and plans show it`, detail);
  });
}
