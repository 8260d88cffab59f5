/** The Python client: a `TypedDict` for each object, so that an absent field and `None` stay apart. */
import type { Model, Operation, Parameter, Type } from './model.ts';

const SCALARS = { integer: 'int', number: 'float', boolean: 'bool', null: 'None', any: 'Any' };
const KEYWORDS = new Set('and as class for from global if import in is not or with'.split(' '));

/** Declarations by name, each after those that it uses. */
type Declared = Map<string, string>;

export function pythonOf({ operations, problem, webhooks }: Model): string {
  const declared: Declared = new Map();
  typeOf(problem, declared);
  typeOf(webhooks.subscription, declared);
  const notification = typeOf(webhooks.notification, declared);
  const methods = operations.map((operation) => methodOf(operation, declared));
  return (
    [
      '"""Client of the TrustMonitor API. Generated from /openapi.json: do not edit."""',
      'import json\nfrom collections.abc import Iterator',
      'from typing import Any, Literal, NotRequired, TypedDict, Union',
      'from .transport import ApiError as ApiError, Events as Events, StreamEnded as StreamEnded, Transport',
      ...declared.values(),
      [
        `def read_webhook(body: str | bytes) -> list[${notification}]:`,
        '    "The notifications in the body of a webhook\'s request: one, or those of a group."',
        '    message = json.loads(body)',
        '    return message["alerts"] if message["type"] == "alerts.grouped" else [message]',
      ].join('\n'),
      'class Client(Transport):',
      ...methods,
    ].join('\n\n') + '\n'
  );
}

function typeOf(type: Type, declared: Declared): string {
  switch (type.kind) {
    case 'string':
      return type.values.length === 0 ? 'str' : `Literal${JSON.stringify(type.values)}`;
    case 'list':
      return `list[${typeOf(type.of, declared)}]`;
    case 'map':
      return `dict[str, ${typeOf(type.of, declared)}]`;
    case 'union': {
      const union = `Union[${type.members.map((member) => typeOf(member, declared)).join(', ')}]`;
      if (type.members.filter(({ kind }) => kind === 'struct').length < 2) return union;
      declared.set(type.name, `${type.name} = ${union}`);
      return type.name;
    }
    case 'struct': {
      if (declared.has(type.name)) return type.name;
      const fields = type.fields.map(({ name, type: of, isRequired }) => {
        const written = typeOf(of, declared);
        return `    "${name}": ${isRequired ? written : `NotRequired[${written}]`},\n`;
      });
      declared.set(type.name, `${type.name} = TypedDict("${type.name}", {\n${fields.join('')}})`);
      return type.name;
    }
    default:
      return SCALARS[type.kind];
  }
}

function methodOf(operation: Operation, declared: Declared): string {
  const { name, summary, method, path, parameters, body, answer, entry } = operation;
  const at = (place: Parameter['place']) => parameters.filter((one) => one.place === place);
  const argument = (one: Parameter): string =>
    `${snakeCase(one.name)}: ${typeOf(one.type, declared)}${one.isRequired ? '' : ' | None = None'}`;
  const keywords = [...at('query'), ...at('header')].map(argument);
  const signature = [
    'self',
    ...at('path').map(argument),
    ...(body === null ? [] : [`body: ${typeOf(body, declared)}`]),
    ...(keywords.length === 0 ? [] : ['*', ...keywords]),
  ];
  const values = (['path', 'query', 'header'] as const).map(
    (place) =>
      `{${at(place)
        .map((one) => `"${one.name}": ${snakeCase(one.name)}`)
        .join(', ')}}`,
  );
  const type = 'type' in answer ? typeOf(answer.type, declared) : '';
  const result = { json: type, events: `Events[${type}]`, bytes: 'bytes', none: 'None' }[
    answer.form
  ];
  const request = `self._request("${method}", "${path}", ${values.join(', ')}${body === null ? '' : ', body'})`;
  const define = (suffix: string, returned: string, text: string): string =>
    `    def ${snakeCase(name)}${suffix}(${signature.join(', ')}) -> ${returned}:\n        ${JSON.stringify(text)}`;
  return [
    define('', result, summary),
    `        request = ${request}`,
    answer.form === 'none'
      ? '        self._bytes(request)'
      : `        return self._${answer.form}(request)`,
    ...(entry === null
      ? []
      : [
          '',
          define(
            '_all',
            `Iterator[${typeOf(entry, declared)}]`,
            `${summary}: the entries of all pages`,
          ),
          `        return self._pages(lambda cursor: ${request}, cursor)`,
        ]),
  ].join('\n');
}

function snakeCase(text: string): string {
  const name = text.replace(/(?<=[a-z\d])(?=[A-Z])|\W/g, '_').toLowerCase();
  return KEYWORDS.has(name) ? `${name}_` : name;
}
