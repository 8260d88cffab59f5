/** Draws valid resources from the provider's schemas, and writes them in HCL. */
import { branchesOf, memberOf, type SchemaNode } from '@trustmonitor/import/monitors-file';
import { isObject } from '@trustmonitor/protocol';
import { decodeValue, type Wire } from '../../packages/cli/src/terraform/cty.ts';
import type { ResourceType } from '../../packages/cli/src/terraform/resource-types.ts';
import type { Field } from '../../packages/cli/src/terraform/schema.ts';
import { toWire, type Input } from '../../packages/cli/src/terraform/values.ts';

interface Node extends SchemaNode {
  readonly minimum?: number;
  readonly examples?: readonly unknown[];
}

const TEXTS = [
  ...['plain', 'two words', 'Grüße 東京', 'say "${x}" %{y} \\', '007', 'true', 'a.example'],
  ...['90s', '5m', '2h', '1d', '7d', '22:00', 'Europe/Berlin', '#0a58ca', 'status == 200'],
];
const NUMBERS = [1, 2, 3, 30, 443, 0.5, 99.9, 99.95];

export class Dice {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  /** From 0 to `count - 1`, by the generator of Numerical Recipes. */
  roll(count: number): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((this.#state / 2 ** 32) * count);
  }

  pick<T>(all: readonly T[]): T {
    return all[this.roll(all.length)]!;
  }
}

export interface Drawing {
  readonly dice: Dice;
  /** The text of these fields and of their members, wherever they are. Null leaves a field out. */
  readonly fixed: Readonly<Record<string, string | null>>;
}

function drawValue(drawing: Drawing, schema: SchemaNode, key: string, depth = 0): unknown {
  const { dice, fixed } = drawing;
  // A reference needs a secret that is stored already.
  const forms = branchesOf(schema).filter(
    (one) => one.type !== 'null' && !one.properties?.['secretRef'],
  );
  const form: Node = dice.pick(forms);
  const some = (draw: (i: number) => unknown) =>
    Array.from({ length: 1 + dice.roll(2) }, (_, i) => draw(i));
  if (form.const !== undefined) return form.const;
  if (form.enum) return dice.pick(form.enum);
  if (form.items) return some(() => drawValue(drawing, form.items!, key, depth));
  if (form.properties) {
    const members = Object.entries(form.properties).filter(
      ([name]) =>
        form.required?.includes(name) || (fixed[name] !== null && dice.roll(4 + depth) === 0),
    );
    return Object.fromEntries(
      members.map(([name, member]) => [name, drawValue(drawing, member, name, depth + 1)]),
    );
  }
  const [member] = Object.values(form.patternProperties ?? {});
  if (member) {
    const entries = some((i) => [['x-tier', 'ownKey'][i], drawValue(drawing, member, '', depth)]);
    return Object.fromEntries(entries as [string, unknown][]);
  }
  if (form.type === 'boolean') return dice.roll(2) === 0;
  if (form.type === 'integer' || form.type === 'number')
    return dice.pick([form.minimum ?? 0, ...NUMBERS]);
  if (form.type !== 'string') return { free_form: [1, 'two', { userId: true }] };
  const examples = (form.examples ?? []).filter((one) => !String(one).includes('//'));
  const fitting = [...examples, ...TEXTS].filter((one) =>
    new RegExp(form.pattern ?? '', 'u').test(String(one)),
  );
  return fixed[key] ?? dice.pick(fitting.length > 0 ? fitting : TEXTS);
}

/** Adds random fields to `base`, one at a time, and keeps each that leaves it valid. */
export async function drawInput(
  drawing: Drawing,
  { kind }: ResourceType,
  base: Input,
  isAccepted: (input: Input) => Promise<boolean>,
): Promise<Input> {
  const { dice, fixed } = drawing;
  const own = branchesOf(kind.input).find(
    (one) => one.properties?.['type']?.const === base['type'],
  );
  const schema = own ?? kind.input;
  const keys = Object.keys(schema.properties ?? {}).filter((key) => fixed[key] !== null);
  let input = base;
  for (let tries = 0; tries < 2 * keys.length; tries++) {
    const key = dice.pick(keys);
    // A block grows by one member, because a whole random block is rarely valid.
    const block = memberOf(schema, key)!;
    const inner = block.properties && dice.pick(Object.keys(block.properties));
    const former = isObject(input[key]) ? input[key] : {};
    if (inner === undefined ? key in base : fixed[inner] === null) continue;
    const value = inner
      ? { ...former, [inner]: drawValue(drawing, block.properties[inner]!, inner) }
      : drawValue(drawing, block, key);
    const next = { ...input, [key]: value };
    if (kind.check(next).length === 0 && (await isAccepted(next))) input = next;
  }
  return input;
}

const literal = (value: unknown): string => JSON.stringify(value).replace(/([$%])\{/g, '$1$1{');

/** Some lists get a type, and some values are unknown until the apply, as in a real module. */
export function writeResource(dice: Dice, type: ResourceType, name: string, input: Input): string {
  const computed: string[] = [];
  const writeValue = (value: unknown, field: Field, path: string): string => {
    const isTexts = Array.isArray(value) && value.every((one) => typeof one === 'string');
    const isTyped = (isTexts || (Array.isArray(value) && value.length === 1)) && dice.roll(2) === 0;
    const text = isTyped ? `tolist(${literal(value)})` : literal(value);
    if (field.key === type.kind.key || dice.roll(12) > 0) return text;
    computed.push(`resource "terraform_data" "${path}" {\ninput = ${text}\n}\n`);
    return `terraform_data.${path}.output`;
  };
  const writeBlock = (fields: readonly Field[], wire: Wire, path: string): string =>
    fields
      .filter((field) => wire[field.name] !== null && !field.isPlain)
      .map((field) => {
        const [value, inside] = [wire[field.name], `${path}_${field.name}`];
        return field.block
          ? `${field.name} {\n${writeBlock(field.block, value as Wire, inside)}}\n`
          : `${field.name} = ${writeValue(decodeValue(value, field.type), field, inside)}\n`;
      })
      .join('');
  const body = writeBlock(type.fields, toWire(type.fields, input), name);
  return `resource "${type.name}" "${name}" {\n${body}}\n${computed.join('')}`;
}
