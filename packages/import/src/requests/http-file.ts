/** Imports `.http` files of VS Code's REST Client, JetBrains' HTTP client and Visual Studio. */
import { settle, type Imported, type Note, type SourceText } from '../draft.ts';
import { refused } from '../json-source.ts';
import { fieldsOf, jsonOf, textOf } from '../values.ts';
import { draftOf, jsonOr, limitSteps, type Auth, type Recorded } from './recorded.ts';
import { readScript } from './scripts.ts';
import { asIfSet, Variables } from './variables.ts';

/** `{{login.response.body.$.token}}`: a value from the named request's response. */
const ANSWER = /\{\{\s*([\w-]+)\.response\.(body|headers)\.([^{}]+?)\s*\}\}/g;
const REQUEST = /^(?:(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS)\s+)?(\S.*?)(?:\s+HTTP\/[\d.]+)?$/i;
const VARIABLE = /^@([\w.-]+)\s*=\s*(.*)$/;
const HINT = 'a request begins with a line such as GET https://shop.example/';

/** Each file becomes a journey. JetBrains environments (`http-client.env.json`) are accepted too. */
export function importHttpFile(files: readonly SourceText[]): Imported {
  const notes: Note[] = [];
  const values = new Map<string, string>();
  const sources = files.filter((source) => !takeEnvironment(source, values, notes));
  const drafts = sources.map(({ file, text }) => {
    const answers = answersIn(text);
    const plain = text.replace(ANSWER, (whole) => `{{${answers.get(whole)?.name ?? ''}}}`);
    const lines = plain.split(/\r?\n/);
    for (const line of lines) {
      const [, name, value] = VARIABLE.exec(line.trimEnd()) ?? [];
      if (name !== undefined) values.set(name, value ?? '');
    }
    const found = blocksIn(lines).flatMap((block) => recordedOf(block, file, answers, notes));
    if (found.length === 0) throw refused(file, 'has no request', HINT);
    const requests = limitSteps(found, file, notes);
    const name =
      (file.split(/[/\\]/).at(-1) ?? file).replace(/\.(?:http|rest)$/i, '') || 'Requests';
    const variables = new Variables(values, name);
    const draft = draftOf({ name, where: file, requests }, variables);
    notes.push(...variables.notes());
    return draft;
  });
  return settle(drafts, notes, {}, asIfSet);
}

function takeEnvironment(
  { file, text }: SourceText,
  values: Map<string, string>,
  notes: Note[],
): boolean {
  if (!/\.json$/i.test(file)) return false;
  const environments = Object.entries(fieldsOf(jsonOf(text)));
  const [[name, first] = ['', {}], ...others] = environments.filter(([key]) => key !== '$shared');
  const shared = environments.find(([key]) => key === '$shared')?.[1];
  for (const [key, value] of Object.entries({ ...fieldsOf(shared), ...fieldsOf(first) })) {
    values.set(key, textOf(value) ?? '');
  }
  if (others.length > 0) notes.push({ where: file, what: `the values are those of "${name}"` });
  return true;
}

interface Answer {
  readonly request: string;
  readonly name: string;
  readonly from: string;
}

function answersIn(text: string): ReadonlyMap<string, Answer> {
  const answers = new Map<string, Answer>();
  for (const [whole, request = '', part, path = ''] of text.matchAll(ANSWER)) {
    const last = path.split(/[^\w-]+/).findLast(Boolean) ?? 'value';
    const json = path.startsWith('$') ? path : `$.${path}`;
    const from = part === 'body' ? `json(${json})` : `header(${path.toLowerCase()})`;
    const name = `${request}_${last}`.replace(/\W+/g, '_');
    answers.set(whole, { request, name, from: path === '*' ? 'body' : from });
  }
  return answers;
}

interface Block {
  readonly title: string;
  readonly lines: readonly string[];
}

/** Requests are separated by `###`, which may be followed by a title. */
function blocksIn(lines: readonly string[]): Block[] {
  const blocks: { title: string; lines: string[] }[] = [{ title: '', lines: [] }];
  for (const line of lines) {
    const [, title] = /^###+\s*(.*)$/.exec(line) ?? [];
    if (title === undefined) blocks.at(-1)?.lines.push(line);
    else blocks.push({ title: title.trim(), lines: [] });
  }
  return blocks;
}

const COMMENT = /^\s*(?:#|\/\/)/;

function recordedOf(
  { title, lines }: Block,
  file: string,
  answers: ReadonlyMap<string, Answer>,
  notes: Note[],
): Recorded[] {
  const own = lines.flatMap(
    (line) => /^\s*(?:#|\/\/)\s*@name\s*[= ]\s*(\S+)/.exec(line)?.[1] ?? [],
  );
  const start = lines.findIndex(
    (line) => line.trim() !== '' && !COMMENT.test(line) && !VARIABLE.test(line),
  );
  const [, method, url = ''] = REQUEST.exec(lines[start]?.trim() ?? '') ?? [];
  if (start < 0 || url === '') return [];
  const rest = lines.slice(start + 1);
  const end = rest.findIndex((line) => line.trim() === '');
  const head = (end < 0 ? rest : rest.slice(0, end)).filter((line) => !COMMENT.test(line));
  const isMore = (line: string): boolean => /^\s+[?&/]/.test(line);
  const name = own[0] ?? title;
  const where = `${file} "${name === '' ? url : name}"`;
  const { body, script } = contentIn(end < 0 ? [] : rest.slice(end + 1));
  const scripted = readScript(script);
  if (scripted.left > 0)
    notes.push({ where, what: 'has a script that was left out, except for the values it saves' });
  if (/^<(?!\s*\{%)/m.test(body)) notes.push({ where, what: 'sends a file: write its content' });
  const saved = [...answers.values()].filter(({ request }) => request === own[0]);
  const { auth, headers } = signedIn(
    head
      .filter((line) => !isMore(line))
      .flatMap((line): [string, string][] => {
        const [, header, value = ''] = /^([^:\s]+)\s*:\s*(.*)$/.exec(line.trim()) ?? [];
        return header === undefined ? [] : [[header, value]];
      }),
  );
  const continuation = head.filter(isMore).map((line) => line.trim());
  return [
    {
      name: title === '' ? (own[0] ?? `${method ?? 'GET'} ${url}`) : title,
      method: method ?? 'GET',
      url: url + continuation.join(''),
      headers,
      content: jsonOr(body),
      auth,
      save: { ...scripted.save, ...Object.fromEntries(saved.map((one) => [one.name, one.from])) },
      assertions: scripted.assertions,
    },
  ];
}

/** Separates the body from the response handler script, `> {% … %}`. */
function contentIn(lines: readonly string[]): { body: string; script: string } {
  const text = lines.join('\n');
  const script = [...text.matchAll(/^>\s*\{%(.*?)%\}/gms)].map(([, one]) => one).join('\n');
  const body = text.replace(/^[<>]\s*\{%.*?%\}/gms, '').replace(/^>{1,2}!?\s+\S.*$/gm, '');
  return { body: body.trim(), script };
}

/** Converts `Authorization: Basic user password`, which editors encode, to `auth`. */
function signedIn(headers: readonly [string, string][]): {
  auth: Auth | null;
  headers: [string, string][];
} {
  const others = headers.filter(([name]) => name.toLowerCase() !== 'authorization');
  const value = headers.find(([name]) => name.toLowerCase() === 'authorization')?.[1] ?? '';
  const [, scheme = '', username = '', password = ''] =
    /^(Basic|Digest)\s+([^\s:]+)[\s:]+(\S.*)$/i.exec(value) ?? [];
  if (scheme === '') return { auth: null, headers: [...headers] };
  const kind = scheme.toLowerCase() === 'basic' ? 'basic' : 'digest';
  return { auth: { kind, username, password }, headers: others };
}
