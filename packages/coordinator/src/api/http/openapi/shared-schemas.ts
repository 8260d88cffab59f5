/**
 * Moves the protocol's schemas into `components`, so that generated clients have types of the same
 * names. They are matched by structure, so no list needs maintaining.
 */
import * as protocol from '@trustmonitor/protocol';
import { mapInSlices } from '../../../platform/runtime/yield.ts';

interface Union {
  readonly anyOf?: readonly {
    readonly properties?: { readonly type?: { readonly enum?: readonly string[] } };
  }[];
}

/** Shorter schemas read better inline. */
const SHORTEST = 90;

export class SharedSchemas {
  /** By serialised schema. */
  readonly #names = new Map<string, string>();
  readonly #found = new Map<string, unknown>();
  /** Each part is serialised once, not again for every level above it. */
  readonly #forms = new Map<object, string>();

  static async ofProtocol(): Promise<SharedSchemas> {
    const shared = new SharedSchemas();
    await mapInSlices(Object.entries(protocol), ([name, value]) => shared.#name(value, name));
    await mapInSlices(Array.from(shared.#names), ([form, name]) =>
      shared.#nameBranches(JSON.parse(form) as Union, name),
    );
    return shared;
  }

  #name(value: unknown, name: string): void {
    if (!isSchema(value)) return;
    const form = formOf(value, this.#forms);
    if (form.length >= SHORTEST && !this.#names.has(form)) this.#names.set(form, name);
  }

  /** `ChannelSlack`: generators number the branches of a union otherwise, and some fail on them. */
  #nameBranches({ anyOf = [] }: Union, union: string): void {
    const taken = new Set(this.#names.values());
    for (const branch of anyOf) {
      const [tag = ''] = branch.properties?.type?.enum ?? [];
      const name =
        union + tag.replace(/(?:^|[\W_])(\w)/g, (_all, first: string) => first.toUpperCase());
      if (taken.has(name) || this.#names.has(formOf(branch, this.#forms))) continue;
      this.#names.set(formOf(branch, this.#forms), name);
      taken.add(name);
    }
  }

  /** The referenced schemas, by name. */
  get all(): Record<string, unknown> {
    return Object.fromEntries([...this.#found].toSorted(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** Replaces every named schema in the value with a reference. */
  refer(value: unknown): unknown {
    if (Array.isArray(value))
      return value
        .filter((member) => !isEnumOfFractions(member))
        .map((member) => this.refer(member));
    if (typeof value !== 'object' || value === null) return value;
    const name = this.#names.get(formOf(value, this.#forms));
    if (name === undefined) return this.#inside(value);
    if (!this.#found.has(name)) {
      // Set first, in case the schema is recursive.
      this.#found.set(name, null);
      this.#found.set(name, this.#inside(value));
    }
    return { $ref: `#/components/schemas/${name}` };
  }

  #inside(value: object): Record<string, unknown> {
    const inside = Object.fromEntries(
      Object.entries(value).map(([key, member]) => [
        // Editors know this keyword, and OpenAPI does not.
        key === 'patternErrorMessage' ? 'x-pattern-message' : key,
        // An example can look like anything.
        key === 'example' || key === 'examples' ? member : this.refer(member),
      ]),
    );
    // A union may have lost all its branches but one.
    const { anyOf, ...others } = inside;
    return Array.isArray(anyOf) && anyOf.length === 1
      ? { ...(anyOf[0] as object), ...others }
      : inside;
  }
}

/** Accepted beside `"1.2"` for the sake of YAML. Generators have no such enums, and clients need none. */
function isEnumOfFractions(schema: unknown): boolean {
  const values = (schema as { readonly enum?: readonly unknown[] } | null)?.enum ?? [];
  return values.some((value) => typeof value === 'number' && !Number.isInteger(value));
}

function isSchema(value: unknown): value is object {
  return typeof value === 'object' && value !== null && '~kind' in value;
}

/**
 * Serialises a schema regardless of key order. Like the document, it writes a constant as an enum
 * of one, and a record's values as `additionalProperties`.
 */
function formOf(value: unknown, known: Map<object, string>): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value ?? null);
  const form =
    known.get(value) ??
    (Array.isArray(value)
      ? `[${value.map((member) => formOf(member, known)).join(',')}]`
      : `{${entriesOf(value)
          .map(([key, member]) => `${JSON.stringify(key)}:${formOf(member, known)}`)
          .join(',')}}`);
  known.set(value, form);
  return form;
}

function entriesOf(schema: object): [string, unknown][] {
  const { const: only, patternProperties, ...same } = schema as Record<string, unknown>;
  const members: unknown = Object.values(patternProperties ?? {})[0];
  if (only !== undefined) same['enum'] = [only];
  if (members !== undefined) same['additionalProperties'] = members;
  return Object.entries(same)
    .filter(([, member]) => member !== undefined)
    .toSorted(([a], [b]) => (a < b ? -1 : 1));
}
