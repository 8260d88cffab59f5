/** What `add`, `edit` and `delete` do, for every resource. */
import { isDeepStrictEqual } from 'node:util';
import { at, knownKeys } from '@trustmonitor/import/monitors-file';
import {
  isOutdated,
  isTrustMonitorError,
  MONITOR_KIND,
  TrustMonitorError,
  type DescribedKind,
  type FieldChange,
} from '@trustmonitor/protocol';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import { connectToChange } from '../ask-first.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { describeField } from '../monitors-file/print-plan.ts';
import { withMonitor } from '../names/resolve.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { listAssignments, readAssignments } from './assignments.ts';
import {
  isFields,
  listDifferences,
  toMergePatch,
  withAssigned,
  type Assignment,
} from './changes.ts';
import { readResourceFile } from './read-file.ts';
import {
  nameOf,
  nounOf,
  pathOf,
  takesId,
  writtenOf,
  type Fields,
  type VerbOptions,
  type View,
} from './view.ts';
import { foreseeAddition, foreseeEdit, foreseeUndoing } from './effects.ts';

interface Line {
  readonly words: readonly string[];
  readonly options: VerbOptions;
}

type Verb = (view: View, line: Line, context: Context) => Promise<void>;

const DRY = 'This was a dry run: nothing was changed.';
const queryOf = ({ dryRun }: VerbOptions) => ({ dryRun: dryRun === true ? 'true' : undefined });

export const add = advising('add', async (view, line, context) => {
  const [{ kind }, { options }, { terminal }] = [view, line, context];
  const body = await readNew(view, line, context);
  const [first = ''] = line.words;
  const api = await connectToChange(options, context);
  await view.requireAddable?.(body, api);
  const request = kind.isSingle
    ? ({ method: 'PUT', path: pathOf(kind, first), isNew: true } as const)
    : ({ method: 'POST', path: kind.path } as const);
  const notes = await foreseeAddition(api, kind, body);
  const added = await api
    .described({ ...request, body, query: queryOf(options) }, view.answers?.write ?? kind.shown)
    .catch((error: unknown) => {
      throw adviseEdit(error, view);
    });
  const { id = first } = added as { readonly id?: string };
  if (view.printAdded && options.dryRun !== true)
    await view.printAdded(added, { ...context, api, options, id });
  else if (options.json === true) terminal.json(added);
  else terminal.print(`${options.dryRun === true ? 'Would add' : 'Added'} ${nameOf(kind, id)}.`);
  await view.warn?.(added, { ...context, api, options, id });
  for (const note of notes) terminal.say(note);
  if (options.dryRun === true) terminal.say(DRY);
});

/** Several monitors can stand before the fields. Each is tried in a dry run before any is changed. */
export const edit: Verb = async (view, { words, options }, context) => {
  const count =
    view.kind.path === MONITOR_KIND.path
      ? words.findIndex((word, i) => i > 0 && word.includes('='))
      : 1;
  if (count < 2) return editOne(view, { words, options }, context);
  const api = await connectApi(options, context.settings);
  const mute = (): void => undefined;
  const quiet = {
    ...context,
    terminal: { ...context.terminal, say: mute, print: mute, json: mute },
  };
  for (const isTrial of options.dryRun === true ? [false] : [true, false]) {
    for (const name of words.slice(0, count)) {
      await withMonitor(api, name, (id) => {
        const line = {
          words: [id, ...words.slice(count)],
          options: isTrial ? { ...options, dryRun: true } : options,
        };
        return editOne(view, line, isTrial ? quiet : context);
      });
    }
  }
};

/** Sends only what differs, and only if nobody has changed the resource since it was read. */
const editOne = advising('edit', async (view, { words, options }, context) => {
  const [{ kind, answers }, { terminal }] = [view, context];
  const [id = '', ...rest] = takesId(kind) ? words : ['', ...words];
  view.requireChangeable?.(id);
  const assignments = await readGiven(view, id, { words: rest, options }, context);
  if (assignments.length === 0)
    throw new TrustMonitorError('input.invalid', 'name a field to change');

  const [api, path] = [await connectToChange(options, context), pathOf(kind, id)];
  let ifMatch = '';
  const stored = await api.described(
    { method: 'GET', path, onEtag: (etag) => (ifMatch = etag) },
    answers?.read ?? kind.shown,
  );
  const before = writtenOf(kind, stored);
  const wanted = withAssigned(before, assignments);
  const body = toMergePatch(listDifferences(before, view.complete?.(wanted) ?? wanted));
  const request = { method: 'PATCH', path, body, ifMatch, query: queryOf(options) } as const;
  // A plan without `client` would keep the client.
  const planned = body['client'] === null ? { ...wanted, client: null } : wanted;
  const notes = await foreseeEdit(api, kind, id, planned, { replays: options.dryRun === true });
  const edited = await api.described(request, answers?.write ?? kind.shown).catch(adviseAgain);

  const changes = listChanges(kind, stored, edited, assignments);
  if (view.printEdited && options.dryRun !== true)
    await view.printEdited(edited, { ...context, api, options, id });
  else if (options.json === true) terminal.json(edited);
  else if (changes.length === 0)
    terminal.print(`Nothing to change: ${nameOf(kind, id)} has these values.`);
  else {
    const head = `${options.dryRun === true ? 'Would change' : 'Changed'} ${nameOf(kind, id)}:`;
    terminal.print([head, ...changes.map(describeField)].join('\n'));
  }
  await view.warn?.(edited, { ...context, api, options, id });
  if (changes.length > 0) for (const note of notes) terminal.say(note);
  if (options.dryRun === true) terminal.say(DRY);
});

export const remove: Verb = async (view, { words: [id = ''], options }, context) => {
  const [{ kind }, { terminal }] = [view, context];
  view.requireChangeable?.(id);
  const api = await connectToChange(options, context);
  const notes = await foreseeUndoing(api, kind, id);
  await api.deleteDescribed({ path: pathOf(kind, id), query: queryOf(options) });
  if (options.dryRun === true) terminal.say(`Would delete ${nameOf(kind, id)}. ${DRY}`);
  else if (view.printDeleted) view.printDeleted({ ...context, api, options, id });
  else if (options.json !== true) terminal.print(`Deleted ${nameOf(kind, id)}.`);
  for (const note of notes) terminal.say(note);
};

/** The first word is its id or its subject, unless it names a field. */
async function readNew(view: View, { words, options }: Line, context: Context): Promise<Fields> {
  const [{ kind, subject }, [first = '', ...rest]] = [view, words];
  const field = /^(\w+)[^\s=:/]*=/.exec(first)?.[1];
  const isField =
    field !== undefined && (!subject || knownKeys(kind.input)?.includes(field) === true);
  const hasSubject = words.length > 0 && !isField;
  const given = await readGiven(
    view,
    first,
    { words: hasSubject ? rest : words, options },
    context,
  );
  const named =
    hasSubject && !kind.isSingle ? (subject?.read(first, context) ?? { id: first }) : {};
  // A variable that is not set must not widen a selector.
  const empty = words.find((word) => /^[\w.-]+=$/.test(word));
  if (empty !== undefined) throw new TrustMonitorError('input.invalid', `${empty} has no value`);
  const fields = withAssigned({}, [...given, ...listAssignments(named)]);
  if (Object.keys(fields).length === 0 && !kind.isSingle)
    throw new TrustMonitorError('input.invalid', `the ${subject?.name ?? 'id'} is missing`);
  const complete = view.complete?.(fields) ?? fields;
  kind.validate?.(complete);
  return complete;
}

/** Arguments win over flags, and those over the file. */
async function readGiven(
  view: View,
  id: string,
  { words, options }: Line,
  { settings }: Context,
): Promise<Assignment[]> {
  const { input } = view.kind;
  const written = readAssignments(words, input);
  const filed =
    options.file === undefined ? {} : await readResourceFile(options.file, input, requireLiteral);
  return [
    ...listAssignments(filed),
    ...listAssignments(await view.readFlags?.(options, id, () => connectApi(options, settings))),
    ...written,
  ];
}

/** A variable's name would be stored in place of the secret. A journey's steps have variables of their own. */
function requireLiteral(value: unknown): Fields {
  if (!isFields(value)) throw new Error('the file must hold fields, such as "name: Shop"');
  if ('apiVersion' in value)
    throw new Error('this is a monitors file: run `trustmonitor apply` on it');
  const variable = /(?<!\$)\$\{[A-Z_][A-Z\d_]*(?=\}|:-)/.exec(
    JSON.stringify({ ...value, steps: null }),
  )?.[0];
  if (variable === undefined)
    return JSON.parse(JSON.stringify(value).replaceAll('$${', '${')) as Fields;
  throw new Error(
    `only \`trustmonitor apply\` replaces ${variable}}: write its value here, or $${variable}} for that text`,
  );
}

/** From the server's answers, which hold references in place of secrets. */
function listChanges(
  kind: DescribedKind,
  stored: unknown,
  edited: unknown,
  assignments: readonly Assignment[],
): FieldChange[] {
  const compared = (shown: unknown) =>
    kind.compared?.(kind.exported(shown)) ?? writtenOf(kind, shown);
  const [old, now] = [compared(stored), compared(edited)];
  const isSensitive = ([name]: Assignment['path']) =>
    kind.sensitive?.includes(String(name)) === true;
  const holdsSecret = ({ path }: Assignment) =>
    isSensitive(path) ||
    path.at(-1) === 'secret' ||
    JSON.stringify(at(now, path.map(String)) ?? null).includes('"secretRef"');
  const shown = listDifferences(old, now).flatMap(({ path, before, after }) =>
    isSensitive(path) ? [] : [{ field: path.join('.'), before, after }],
  );
  const secrets = assignments
    .filter(
      (one) => holdsSecret(one) && !isDeepStrictEqual(one.value, at(old, one.path.map(String))),
    )
    .map(({ path }) => path.join('.'));
  return [
    ...shown,
    ...secrets.flatMap((field) =>
      shown.some((one) => one.field === field) ? [] : [{ field, hidden: true as const }],
    ),
  ];
}

function adviseAgain(error: unknown): never {
  if (!isTrustMonitorError(error, 'conflict') || !isOutdated(error.code, error.fields)) throw error;
  const hint = 'nothing was changed: see what somebody else has done, and run the command again';
  throw new TrustMonitorError('conflict', error.message, { hint });
}

/** For an id that is taken. The server may have made that id from a name. */
function adviseEdit(error: unknown, { kind, existsCode }: View): unknown {
  if (!isTrustMonitorError(error) || !/^conflict$|\.exists$/.test(error.code)) return error;
  const id = /(\S+) already(?: exists)?$/.exec(error.message)?.[1];
  if (id === undefined) return error;
  const other = kind.isSingle ? '' : `, or choose another ${kind.isNamed ? 'name or ' : ''}id`;
  return new TrustMonitorError(existsCode ?? error.code, `${nameOf(kind, id)} already exists`, {
    hint: `change it with \`trustmonitor ${nounOf(kind)} edit ${id}\`${other}`,
  });
}

/** Adds an example to an error that has no advice. */
function advising(name: 'add' | 'edit', verb: Verb): Verb {
  return (view, line, context) =>
    verb(view, line, context).catch((error: unknown) => {
      if (!isTrustMonitorError(error, 'input.invalid')) throw error;
      const command = `trustmonitor ${nounOf(view.kind)} ${name}`;
      const mayMeanField =
        line.options.url !== undefined && knownKeys(view.kind.input)?.includes('url');
      const advice =
        error.hint ?? `\`${command} ${view.examples[name]?.[0] ?? ''}\`; --help lists the fields`;
      const parts = error.parts.map((part) => ({ ...part, text: printable(part.text) }));
      throw new TrustMonitorError(error.code, parts, {
        fields: error.fields,
        where: error.where,
        hint: mayMeanField ? `${advice} (--url names the server; the field is url=...)` : advice,
        cause: error,
      });
    });
}
