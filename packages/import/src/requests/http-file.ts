/** Imports `.http` files of VS Code's REST Client, JetBrains' HTTP client and Visual Studio. */
import { settle, type Imported, type SourceText } from '../draft.ts';
import { notesAt, type AddNote, type Note } from '../notes.ts';
import { readJson, refused } from '../json-source.ts';
import { fieldsOf, textOf, type Fields } from '../values.ts';
import { draftOf, jsonOr, limitSteps, nameOfFile, type Auth, type Recorded } from './recorded.ts';
import { readScript } from './scripts.ts';
import { asIfSet, EnvironmentNames, Variables } from './variables.ts';

/** `{{login.response.body.$.token}}`: a value from the named request's response. */
const ANSWER = /\{\{\s*([\w-]+)\.response\.(body|headers)\.([^{}]*[^{}\s])\s*\}\}/g;
const REQUEST =
  /^(?:(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|PROPFIND|REPORT|SEARCH|QUERY)\s+)?(\S.*?)(?:(?<!\s)\s+HTTP\/[\d.]+)?$/is;
const VARIABLE = /^@([\w.-]+)\s*=\s*(.*)$/s;
const HINT = 'a request begins with a line such as GET https://shop.example/';

/** Each file becomes a journey. JetBrains environments (`http-client.env.json`) are accepted too. */
export function importHttpFile(files: readonly SourceText[]): Imported {
  const notes: Note[] = [];
  const names = new EnvironmentNames();
  const shared = new Map<string, string>();
  const sources = files.filter((source) => !takeEnvironment(source, shared, notes));
  const drafts = sources.map(({ file, text }) => {
    const answers = answersIn(text);
    const plain = text.replace(ANSWER, (whole) => `{{${answers.get(whole)?.name ?? ''}}}`);
    const lines = plain.split(/\r?\n/);
    const values = new Map([...shared, ...variablesIn(lines, notesAt(notes, file))]);
    const saves = groupSaves(answers.values());
    const found = blocksIn(lines).flatMap((block) => recordedOf(block, file, saves, notes));
    if (found.length === 0) throw refused(file, 'has no request', HINT);
    const requests = limitSteps(found, file, notes);
    const name = nameOfFile(file);
    const variables = new Variables(values, name, names);
    const draft = draftOf({ name, where: file, requests }, variables, notes);
    notes.push(...variables.notes());
    return draft;
  });
  return settle(drafts, notes, {}, asIfSet);
}

function variablesIn(lines: readonly string[], note: AddNote): Map<string, string> {
  const values = new Map<string, string>();
  for (const line of lines) {
    const [, name, value = ''] = VARIABLE.exec(line.trim()) ?? [];
    if (name === undefined) continue;
    if ((values.get(name) ?? value) !== value) {
      note(`@${name} has several values, and all requests use the last: give each its own name`);
    }
    values.set(name, value);
  }
  return values;
}

function takeEnvironment(
  { file, text }: SourceText,
  values: Map<string, string>,
  notes: Note[],
): boolean {
  if (!/\.json$/i.test(file)) return false;
  const environments = Object.entries(
    fieldsOf(readJson({ file, text }, 'pass http-client.env.json')),
  );
  const [[name, first] = ['', {}], ...others] = environments.filter(([key]) => key !== '$shared');
  const shared = environments.find(([key]) => key === '$shared')?.[1];
  for (const [key, value] of Object.entries({ ...fieldsOf(shared), ...fieldsOf(first) })) {
    if (typeof value === 'object') notesAt(notes, file)(`${key} was left out: it is not text`);
    else values.set(key, textOf(value) ?? '');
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

/** What each named request must save. */
function groupSaves(answers: Iterable<Answer>): Map<string, Record<string, string>> {
  const saves = new Map<string, Record<string, string>>();
  for (const { request, name, from } of answers)
    saves.set(request, Object.assign(saves.get(request) ?? {}, { [name]: from }));
  return saves;
}

interface Block {
  readonly title: string;
  readonly lines: readonly string[];
}

/** Requests are separated by `###`, which may be followed by a title. */
function blocksIn(lines: readonly string[]): Block[] {
  const blocks: { title: string; lines: string[] }[] = [{ title: '', lines: [] }];
  for (const line of lines) {
    const [, title] = /^###+\s*(.*)$/s.exec(line) ?? [];
    if (title === undefined) blocks.at(-1)?.lines.push(line);
    else blocks.push({ title: title.trim(), lines: [] });
  }
  return blocks;
}

const PRE_REQUEST = /^<\s*\{%(?:(?!^<\s*\{%).)*?%\}/gms;
const HANDLER = /^>\s*\{%((?:(?!^>\s*\{%).)*?)%\}/gms;
const COMMENT = /^\s*(?:#|\/\/)/;

function recordedOf(
  { title, lines: all }: Block,
  file: string,
  saves: ReadonlyMap<string, Readonly<Record<string, string>>>,
  notes: Note[],
): Recorded[] {
  const own = all.flatMap(
    (line) => /^\s*(?:#|\/\/)\s*@name(?:\s*=\s*|[^\S ]* \s*)(\S+)/.exec(line)?.[1] ?? [],
  );
  const isCode = (line: string) =>
    line.trim() !== '' && !COMMENT.test(line) && !VARIABLE.test(line.trim());
  const lines = all.join('\n').replace(PRE_REQUEST, '').split('\n');
  const start = lines.findIndex(isCode);
  const [, method, url = ''] = REQUEST.exec(lines[start]?.trim() ?? '') ?? [];
  if (start < 0 || url === '') return [];
  const rest = lines.slice(start + 1);
  const end = rest.findIndex((line) => line.trim() === '' || /^>/.test(line));
  const head = (end < 0 ? rest : rest.slice(0, end)).filter((line) => !COMMENT.test(line));
  const isMore = (line: string): boolean => /^\s*[?&]|^\s+\//.test(line);
  const name = own[0] ?? title;
  const where = `${file} "${name === '' ? url : name}"`;
  const note = notesAt(notes, where);
  if (head.some((line) => /^https?:\/\//i.test(line))) {
    throw refused(
      file,
      'is a list of URLs',
      'import it with `trustmonitor import list`, or put ### between requests',
    );
  }
  if (all.some((line) => /^<\s*\{%/.test(line))) {
    note('has a pre-request script that was left out');
  }
  const { body, script } = contentIn(end < 0 ? [] : rest.slice(end), note);
  const scripted = readScript(script, note);
  const { auth, headers } = signedIn(
    head
      .filter((line) => !isMore(line))
      .flatMap((line): [string, string][] => {
        const [, header, value = ''] = /^([^:\s]+)\s*:\s*(.*)$/s.exec(line.trim()) ?? [];
        if (header === undefined)
          note('a line that is not a header was left out: put an empty line before the body');
        return header === undefined ? [] : [[header, value]];
      }),
  );
  const continuation = head.filter(isMore).map((line) => line.trim());
  return [
    {
      name:
        title === ''
          ? (own[0] ?? `${method ?? 'GET'} ${url.replace(/^\{\{[^}]*\}\}(?=\/)/, '')}`)
          : title,
      method: method ?? 'GET',
      ...addressOf(url + continuation.join(''), headers),
      content: jsonOr(body),
      auth,
      options: optionsIn(all, note),
      save: { ...scripted.save, ...saves.get(own[0] ?? '') },
      assertions: scripted.assertions,
    },
  ];
}

/** `GET /path` takes its host from the header. */
function addressOf(url: string, headers: Recorded['headers']): Pick<Recorded, 'url' | 'headers'> {
  const host = headers.find(([name]) => name.toLowerCase() === 'host');
  if (host === undefined || !url.startsWith('/')) return { url, headers };
  const scheme = host[1].endsWith(':443') ? 'https://' : '';
  return { url: scheme + host[1] + url, headers: headers.filter((one) => one !== host) };
}

/** Settings are comments, such as `# @no-redirect`. */
function optionsIn(lines: readonly string[], note: AddNote): Fields {
  const tags = lines.flatMap(
    (line) => /^\s*(?:#|\/\/)\s*@([\w-]+)(?!\s*=)\b/.exec(line)?.[1] ?? [],
  );
  for (const tag of tags.filter((one) => !/^(?:name|no-redirect|no-log|note)$/.test(one))) {
    note(`@${tag} was left out: there is no such setting here`);
  }
  return tags.includes('no-redirect') ? { followRedirects: false } : {};
}

/** Separates the body from the response handler script, `> {% … %}`. */
function contentIn(lines: readonly string[], note: AddNote): { body: string; script: string } {
  const text = lines.join('\n');
  const script = [...text.matchAll(HANDLER)].map(([, one]) => one).join('\n');
  const rest = text.replace(HANDLER, '');
  if (/^>\s+\S/m.test(rest)) note('has a script in another file, which was left out', 'assertion');
  if (/^<@?\w*\s+\S+$/m.test(rest)) note('sends a file: write its content');
  // `>>` saves the response, and `<>` compares it, in the editor.
  const body = rest
    .split('\n')
    .filter(
      (line) => !/^(?:>{1,2}!?|<>)\s+\S|^(?:#|\/\/)(?:\s|$)/.test(line) && !VARIABLE.test(line),
    );
  return { body: body.join('\n').trim(), script };
}

/** Converts `Authorization: Basic user password`, which editors encode, to `auth`. */
function signedIn(headers: readonly [string, string][]): {
  auth: Auth | null;
  headers: [string, string][];
} {
  const others = headers.filter(([name]) => name.toLowerCase() !== 'authorization');
  const value = headers.find(([name]) => name.toLowerCase() === 'authorization')?.[1] ?? '';
  const [, scheme = '', username = '', password = ''] =
    /^(Basic|Digest)\s+([^\s:]+)[\s:]+(\S.*)$/is.exec(value) ?? [];
  if (scheme === '') return { auth: null, headers: [...headers] };
  const kind = scheme.toLowerCase() === 'basic' ? 'basic' : 'digest';
  return { auth: { kind, username, password }, headers: others };
}
