/**
 * Turns a document into a plain tree, as if what it shares had been written out. What a value means depends on its
 * place, so this comes before variables and types are read.
 */
import { Scalar, isCollection, isMap, isNode, isPair, isScalar, isSeq, visit } from 'yaml';
import type { Document, Pair } from 'yaml';
import { expandAliases } from '../yaml/expand-aliases.ts';
import { faultAtNode, type FaultAtOffset } from './fault.ts';

/** Top-level keys with this prefix only hold anchors, as in Docker Compose. */
export const EXTENSION_PREFIX = 'x-';

/** Do not convert a document that has faults. */
export function resolveAnchors(document: Document): FaultAtOffset[] {
  const faults = locateAliasFaults(document);
  if (faults.length > 0) return faults;
  const { contents } = document;
  if (!isMap(contents)) return [];
  const seen = new Set<unknown>();

  /** Merges into the node, and gives each further use of it a copy. */
  function unshare(node: unknown): unknown {
    if (!isNode(node)) return node;
    if (seen.has(node)) return node.clone();
    if (node.anchor !== undefined) seen.add(node);
    const items: unknown[] = isCollection(node) ? node.items : [];
    for (const [i, item] of items.entries()) {
      if (isPair(item)) item.value = unshare(item.value);
      else items[i] = unshare(item);
    }
    if (isMap(node) && node.items.some(isMerge)) node.items = mergePairs(node.items, faults);
    return node;
  }

  unshare(contents);
  contents.items = contents.items.filter((pair) => !nameOf(pair).startsWith(EXTENSION_PREFIX));
  return faults;
}

const nameOf = ({ key }: Pair): string => String(isScalar(key) ? key.value : key);

const isMerge = ({ key }: Pair): boolean =>
  isScalar(key) && key.value === '<<' && key.type === Scalar.PLAIN;

/** A map's own keys win, and then those of the earlier map (https://yaml.org/type/merge.html). */
function mergePairs(pairs: readonly Pair[], faults: FaultAtOffset[]): Pair[] {
  const merged = new Map(pairs.filter((pair) => !isMerge(pair)).map((one) => [nameOf(one), one]));
  for (const { key, value } of pairs.filter(isMerge)) {
    for (const map of isSeq(value) ? value.items : [value]) {
      if (!isMap(map)) {
        faults.push(faultAtNode([key], '<< takes a map or a list of maps, as in "<<: *shared"'));
        break;
      }
      for (const pair of map.items) if (!merged.has(nameOf(pair))) merged.set(nameOf(pair), pair);
    }
  }
  return [...merged.values()];
}

function locateAliasFaults(document: Document): FaultAtOffset[] {
  const left = new Map(expandAliases(document).map(({ alias, what }) => [alias, what]));
  const faults: FaultAtOffset[] = [];
  if (left.size === 0) return faults;
  visit(document, {
    Alias(_key, alias, ancestors) {
      const what = left.get(alias);
      if (what === undefined) return undefined;
      faults.push(faultAtNode([...ancestors, alias], what));
      left.delete(alias);
      return left.size === 0 ? visit.BREAK : undefined;
    },
  });
  return faults;
}
