/** Collections of Postman (v2.0 and v2.1), with exported environments beside them. */
import { settle, type Imported, type Note, type AddNote, type SourceText } from '../draft.ts';
import { readJson, refused } from '../json-source.ts';
import { fieldsOf, isTrue, listOf, rowsOf, textOf, type Fields } from '../values.ts';
import { draftOf, jsonOr, limitSteps, type Auth, type Content, type Recorded } from './recorded.ts';
import { readScript } from './scripts.ts';
import { asIfSet, Variables } from './variables.ts';

const HINT = 'export the collection as v2.1, and the environment, and name both files';

interface Folder {
  readonly name: string;
  readonly requests: readonly Recorded[];
}

/** Each folder that holds requests becomes a journey of them. */
export function importPostman(files: readonly SourceText[]): Imported {
  const values = new Map<string, string>();
  const notes: Note[] = [];
  const collections = files.flatMap((source) => {
    const read = fieldsOf(readJson(source, HINT));
    const value = read['collection'] === undefined ? read : fieldsOf(read['collection']);
    for (const one of [...listOf(value['variable']), ...listOf(value['values'])].map(fieldsOf)) {
      const [name, text] = [textOf(one['key'] ?? one['id']), textOf(one['value'])];
      const isOff = one['enabled'] === false || isTrue(one['disabled']);
      if (name !== null && text !== null && !isOff) values.set(name, text);
    }
    if (Array.isArray(value['item'])) return [value];
    if (Array.isArray(value['values'])) return [];
    throw refused(source.file, 'is not a Postman collection or environment', HINT);
  });
  const drafts = collections.flatMap((collection) => {
    const name = textOf(fieldsOf(collection['info'])['name']) ?? 'Collection';
    const folders = foldersIn(collection, name, null, notes);
    const all = folders.flatMap(({ requests }) => requests);
    const variables = new Variables(values, name);
    const made = folders.map((folder) => {
      const where = `folder "${folder.name}"`;
      const requests = limitSteps(withProviders(folder.requests, all), where, notes);
      return draftOf({ name: folder.name, where, requests }, variables);
    });
    notes.push(...variables.notes());
    return made;
  });
  return settle(drafts, notes, {}, asIfSet);
}

function foldersIn(parent: Fields, path: string, auth: unknown, notes: Note[]): Folder[] {
  const own = parent['auth'] ?? auth;
  const items = rowsOf(parent['item']);
  const isFolder = (item: Fields): boolean => Array.isArray(item['item']);
  const requests = items
    .filter((item) => !isFolder(item))
    .map((item) => recordedOf(item, own, notes));
  return [
    ...(requests.length === 0 ? [] : [{ name: path, requests }]),
    ...items
      .filter(isFolder)
      .flatMap((item) =>
        foldersIn(item, `${path} / ${textOf(item['name']) ?? 'Folder'}`.slice(0, 200), own, notes),
      ),
  ];
}

/** Prepends requests from other folders that save a needed value, such as a login token. */
function withProviders(own: readonly Recorded[], all: readonly Recorded[]): readonly Recorded[] {
  const text = JSON.stringify(own);
  const saved = new Set(own.flatMap(({ save }) => Object.keys(save)));
  const needed = all.filter(
    (other) =>
      !own.includes(other) &&
      Object.keys(other.save).some((name) => !saved.has(name) && text.includes(`{{${name}}}`)),
  );
  const [first] = needed;
  return first === undefined ? own : withProviders([first, ...own], all);
}

function recordedOf(item: Fields, inherited: unknown, notes: Note[]): Recorded {
  const name = textOf(item['name']) ?? 'Request';
  const note = (what: string): unknown => notes.push({ where: `request "${name}"`, what });
  const request =
    typeof item['request'] === 'string' ? { url: item['request'] } : fieldsOf(item['request']);
  const { auth = null, header = [] } = authOf(fieldsOf(request['auth'] ?? inherited), note);
  const tests = rowsOf(item['event']);
  const script = readScript(scriptOf(tests, 'test'));
  if (script.left > 0) note('has a script that was left out, except for the values it saves');
  if (scriptOf(tests, 'prerequest').trim() !== '')
    note('has a pre-request script that was left out');
  return {
    name,
    method: textOf(request['method']) ?? 'GET',
    url: urlOf(request['url']),
    headers: [...pairsOf(request['header']), ...header],
    content: contentOf(fieldsOf(request['body']), note),
    auth,
    save: script.save,
    assertions: script.assertions,
  };
}

function scriptOf(events: readonly Fields[], listen: string): string {
  const scripts = events.filter((event) => event['listen'] === listen);
  return scripts.map((event) => [fieldsOf(event['script'])['exec']].flat().join('\n')).join('\n');
}

function urlOf(url: unknown): string {
  const { raw, host, path, variable } = fieldsOf(url);
  const text =
    textOf(url) ?? textOf(raw) ?? `${[host].flat().join('.')}/${[path].flat().join('/')}`;
  // `:id` in a path is a variable of this request.
  return pairsOf(variable).reduce(
    (whole, [name, value]) => whole.replace(new RegExp(`/:${name}(?=[/?#]|$)`), () => `/${value}`),
    text,
  );
}

/** The enabled key-value pairs of a list. */
function pairsOf(list: unknown): [name: string, value: string][] {
  return rowsOf(list)
    .filter((one) => !isTrue(one['disabled']))
    .flatMap((one): [string, string][] => {
      const name = textOf(one['key']);
      return name === null ? [] : [[name, textOf(one['value']) ?? '']];
    });
}

function authOf(auth: Fields, note: AddNote): { auth?: Auth; header?: [string, string][] } {
  const type = textOf(auth['type']) ?? 'noauth';
  const block = auth[type];
  const of = Array.isArray(block) ? Object.fromEntries(pairsOf(block)) : fieldsOf(block);
  const text = (name: string): string => textOf(of[name]) ?? '';
  switch (type) {
    case 'noauth':
      return {};
    case 'bearer':
      return { auth: { kind: 'bearer', token: text('token') } };
    case 'oauth2':
      return { auth: { kind: 'bearer', token: text('accessToken') } };
    case 'basic':
    case 'digest':
      return { auth: { kind: type, username: text('username'), password: text('password') } };
    case 'apikey':
      if (text('in') !== 'query') return { header: [[text('key'), text('value')]] };
      note('sends its key in the URL: write it under `query`');
      return {};
    default:
      note(`signs in by ${type}, which was left out`);
      return {};
  }
}

function contentOf(body: Fields, note: AddNote): Content | null {
  const mode = textOf(body['mode']);
  switch (mode) {
    case 'raw':
      return jsonOr(textOf(body['raw']) ?? '');
    case 'urlencoded':
      return { form: pairsOf(body['urlencoded']) };
    case 'formdata':
      note('sends a multipart form, which is sent as a plain form, without files');
      return { form: pairsOf(body['formdata']) };
    case 'graphql': {
      const { query, variables } = fieldsOf(body['graphql']);
      const known = jsonOr(textOf(variables) ?? '');
      return { json: { query, variables: known !== null && 'json' in known ? known.json : {} } };
    }
    case null:
      return null;
    default:
      note(`sends a ${mode}, which was left out`);
      return null;
  }
}
