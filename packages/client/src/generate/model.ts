/** The OpenAPI document as types and operations, in no particular language. */

interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
}

interface Body {
  readonly content?: Readonly<Record<string, { readonly schema?: Schema }>>;
}

interface Described {
  readonly operationId: string;
  readonly summary: string;
  readonly parameters?: readonly {
    readonly in: Parameter['place'];
    readonly name: string;
    readonly required?: boolean;
    readonly schema: Schema;
  }[];
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
}

export interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Described>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

export type Type =
  | { readonly kind: 'string'; readonly values: readonly unknown[] }
  | { readonly kind: 'integer' | 'number' | 'boolean' | 'null' | 'any' }
  | { readonly kind: 'list' | 'map'; readonly of: Type }
  | { readonly kind: 'union'; readonly name: string; readonly members: readonly Type[] }
  | Struct;

export interface Struct {
  readonly kind: 'struct';
  readonly name: string;
  readonly fields: readonly Field[];
}

export interface Field {
  readonly name: string;
  readonly type: Type;
  readonly isRequired: boolean;
}

export interface Parameter extends Field {
  readonly place: 'path' | 'query' | 'header';
}

export interface Operation {
  /** `CreateMonitor` */
  readonly name: string;
  readonly summary: string;
  readonly method: string;
  readonly path: string;
  readonly parameters: readonly Parameter[];
  readonly body: Type | null;
  /** `bytes` is also for signed files, which must not be serialised again. */
  readonly answer:
    | { readonly form: 'json' | 'events'; readonly type: Type }
    | { readonly form: 'bytes' | 'none' };
  /** The type of an entry, if the answer is one page of a list. */
  readonly entry: Type | null;
}

export const pascalCase = (text: string): string =>
  text.replace(/(?:[^a-z\d]+|^)([a-z\d]?)/gi, (_all, first: string) => first.toUpperCase());

export class Model {
  readonly operations: readonly Operation[];
  /** The error type of every operation. */
  readonly problem: Type;
  /** The bodies that webhooks receive. A group holds notifications. */
  readonly webhooks: { readonly notification: Type; readonly subscription: Type };
  readonly #schemas: Document['components']['schemas'];
  readonly #shared = new Map<string, Type>();
  readonly #names: Set<string>;

  constructor({ paths, components }: Document) {
    this.#schemas = components.schemas;
    this.#names = new Set(Object.keys(components.schemas));
    this.problem = this.#sharedType('Problem');
    this.webhooks = {
      notification: this.#sharedType('WebhookNotification'),
      subscription: this.#sharedType('SubscriberMessage'),
    };
    this.operations = Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, one]) => this.#operation(method, path, one)),
    );
  }

  /** A unique name for an anonymous type. */
  newName(wanted: string): string {
    let name = wanted;
    for (let i = 2; this.#names.has(name); i += 1) name = `${wanted}${i}`;
    this.#names.add(name);
    return name;
  }

  #operation(method: string, path: string, described: Described): Operation {
    const { operationId, summary, parameters = [], requestBody } = described;
    const name = pascalCase(operationId);
    const body = jsonOf(requestBody);
    const answer = this.#answer(described, `${name}Response`);
    const hasCursor = parameters.some((one) => one.name === 'cursor');
    return {
      name,
      summary,
      method: method.toUpperCase(),
      path,
      parameters: parameters.map((one) => ({
        name: one.name,
        place: one.in,
        isRequired: one.required === true,
        type: this.#inner(one.schema, name + pascalCase(one.name)),
      })),
      body: body === undefined ? null : this.#inner(body, `${name}Body`),
      answer,
      entry: hasCursor && answer.form === 'json' ? findEntry(answer.type) : null,
    };
  }

  #answer({ responses }: Described, name: string): Operation['answer'] {
    const [status, answer] = Object.entries(responses).find(([code]) => code.startsWith('2')) ?? [];
    if (status === '204') return { form: 'none' };
    const events = answer?.content?.['text/event-stream']?.schema;
    if (events !== undefined) return { form: 'events', type: this.#inner(events, name) };
    const json = jsonOf(answer);
    return json === undefined ? { form: 'bytes' } : { form: 'json', type: this.#inner(json, name) };
  }

  #sharedType(name: string): Type {
    const schema = this.#schemas[name];
    if (schema === undefined) throw new Error(`the document has no schema ${name}`);
    const type = this.#shared.get(name) ?? this.#type(schema, name);
    this.#shared.set(name, type);
    return type;
  }

  #inner(schema: Schema, place: string): Type {
    if (schema.$ref !== undefined) return this.#sharedType(schema.$ref.replace(/.*\//, ''));
    return this.#type(schema, this.newName(place));
  }

  #type(schema: Schema, name: string): Type {
    const { anyOf, type = typeof schema.enum?.[0] } = schema;
    if (anyOf !== undefined) return this.#union(anyOf, name);
    if (typeof type !== 'string')
      return this.#union(
        type.map((one) => ({ ...schema, type: one })),
        name,
      );
    switch (type) {
      case 'string':
        return { kind: type, values: schema.enum ?? [] };
      case 'integer':
      case 'number':
      case 'boolean':
      case 'null':
        return { kind: type };
      case 'array':
        return { kind: 'list', of: this.#inner(schema.items ?? {}, `${name}Item`) };
      case 'object':
        return this.#object(schema, name);
      default:
        return { kind: 'any' };
    }
  }

  #union(branches: readonly Schema[], name: string): Type {
    const members = branches.map((branch) => {
      const tag = branch.properties?.['type']?.enum?.[0];
      return this.#inner(branch, name + (typeof tag === 'string' ? pascalCase(tag) : 'Value'));
    });
    return { kind: 'union', name, members };
  }

  #object({ properties = {}, required = [], additionalProperties }: Schema, name: string): Type {
    const fields = Object.entries(properties).map(([key, schema]) => ({
      name: key,
      type: this.#inner(schema, name + pascalCase(key)),
      isRequired: required.includes(key),
    }));
    if (fields.length > 0) return { kind: 'struct', name, fields };
    const values = typeof additionalProperties === 'object' ? additionalProperties : {};
    return { kind: 'map', of: this.#inner(values, `${name}Entry`) };
  }
}

const jsonOf = (body: Body | undefined): Schema | undefined =>
  body?.content?.['application/json']?.schema;

function findEntry(page: Type): Type | null {
  const fields = page.kind === 'struct' ? page.fields : [];
  const data = fields.find(({ name }) => name === 'data')?.type;
  return data?.kind === 'list' && fields.some(({ name }) => name === 'nextCursor') ? data.of : null;
}
