/** The structure of an API: its routes, fields and values, without limits and descriptions. */

/** An index into `ApiShapes.shapes`. */
type Reference = number;

/** An empty shape fits anything. */
interface Shape {
  readonly type?: string;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Reference[];
  readonly items?: Reference;
  readonly fields?: Readonly<Record<string, Reference>>;
  /** The shape of fields that are not named. Absent where they are refused. */
  readonly others?: Reference;
}

interface RouteShapes {
  readonly query: Reference;
  readonly body?: Reference;
  readonly answer?: Reference;
}

export interface ApiShapes {
  /** By method and path: `GET /v1/monitors/{id}`. */
  readonly routes: Readonly<Record<string, RouteShapes>>;
  readonly shapes: readonly Shape[];
}

interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
}

interface Body {
  readonly content?: Readonly<Record<string, { readonly schema?: Schema }>>;
}

interface Operation {
  readonly parameters?: readonly { in: string; name: string; schema: Schema }[];
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
}

export interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas?: Readonly<Record<string, Schema>> };
}

export function readApiShapes({ paths, components }: OpenApi): ApiShapes {
  const indexes = new Map<string, Reference>();
  const refer = (schema: Schema): Reference => {
    if (schema.$ref !== undefined)
      return refer(components.schemas![schema.$ref.split('/').at(-1)!]!);
    const text = JSON.stringify(shapeOf(schema, refer));
    if (!indexes.has(text)) indexes.set(text, indexes.size);
    return indexes.get(text)!;
  };
  const routes: Record<string, RouteShapes> = {};
  for (const [path, methods] of Object.entries(paths)) {
    for (const [method, { parameters = [], requestBody, responses }] of Object.entries(methods)) {
      const query = parameters.filter((one) => one.in === 'query');
      const properties = Object.fromEntries(query.map(({ name, schema }) => [name, schema]));
      const body = schemaOf([requestBody ?? {}]);
      const successes = Object.entries(responses).filter(([status]) => status.startsWith('2'));
      const answer = schemaOf(successes.map(([, response]) => response));
      routes[`${method.toUpperCase()} ${path}`] = {
        query: refer({ type: 'object', properties, additionalProperties: false }),
        ...(body && { body: refer(body) }),
        ...(answer && { answer: refer(answer) }),
      };
    }
  }
  return { routes, shapes: [...indexes.keys()].map((text) => JSON.parse(text) as Shape) };
}

function schemaOf(bodies: readonly Body[]): Schema | undefined {
  const all = bodies
    .flatMap(({ content = {} }) => Object.entries(content))
    .flatMap(([type, { schema }]) => (/json|event-stream/.test(type) && schema ? [schema] : []));
  const distinct = [...new Map(all.map((schema) => [JSON.stringify(schema), schema])).values()];
  return distinct.length > 1 ? { anyOf: distinct } : distinct[0];
}

function shapeOf(schema: Schema, refer: (schema: Schema) => Reference): Shape {
  const { type, anyOf, items, properties = {}, additionalProperties } = schema;
  if (schema.enum) return { enum: schema.enum };
  if (anyOf) return { anyOf: anyOf.map(refer) };
  if (typeof type === 'object')
    return { anyOf: type.map((one) => refer({ ...schema, type: one })) };
  if (type === 'array') return { type, items: refer(items ?? {}) };
  if (type !== 'object') return type ? { type: type === 'integer' ? 'number' : type } : {};
  const fields = Object.entries(properties).map(([name, field]) => [name, refer(field)] as const);
  const others = typeof additionalProperties === 'object' ? additionalProperties : {};
  const isClosed = additionalProperties === false;
  return {
    type,
    fields: Object.fromEntries(fields),
    ...(!isClosed && { others: refer(others) }),
  };
}

/** Routes, fields and values of `released` that `current` lacks, such as `GET /v1/slos answer.data[].id`. */
export function listMissing(released: ApiShapes, current: ApiShapes): string[] {
  const branches = (api: ApiShapes, at: Reference | undefined): Shape[] => {
    const shape = at === undefined ? undefined : api.shapes[at];
    return shape?.anyOf?.flatMap((one) => branches(api, one)) ?? (shape ? [shape] : []);
  };
  const missing = (
    was: Reference | undefined,
    now: readonly (Reference | undefined)[],
    path: string,
  ): string[] => {
    const shapes = [...new Set(now)].flatMap((at) => branches(current, at));
    if (was === undefined || shapes.some((shape) => Object.keys(shape).length === 0)) return [];
    if (shapes.length === 0) return [path];
    return branches(released, was).flatMap(({ enum: values = [], fields = {}, items }) => [
      ...values
        .filter((value) => !shapes.some((s) => s.enum?.includes(value) ?? s.type === typeof value))
        .map((value) => `${path} = ${JSON.stringify(value)}`),
      ...Object.entries(fields).flatMap(([name, at]) =>
        missing(
          at,
          shapes.map((shape) => shape.fields?.[name] ?? shape.others),
          `${path}.${name}`,
        ),
      ),
      ...missing(
        items,
        shapes.map((shape) => shape.items),
        `${path}[]`,
      ),
    ]);
  };
  const found = Object.entries(released.routes).flatMap(([route, was]) => {
    const now = current.routes[route];
    if (now === undefined) return [route];
    return (['query', 'body', 'answer'] as const).flatMap((part) =>
      missing(was[part], [now[part]], `${route} ${part}`),
    );
  });
  return [...new Set(found)];
}
