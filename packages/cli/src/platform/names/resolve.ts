/** Turns names into ids. It reads only the lists that the token may read, so it reveals nothing of other teams. */
import {
  isTrustMonitorError,
  parserOf,
  SloId,
  Slug,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { findNamed, noSuch, suggestNamed, type Named } from './match.ts';
import type { NamedKind, Reference } from './references.ts';

/** For more ids, one list costs less than a request for each. */
const MAX_PROBES = 5;

const Text = Type.Optional(Type.Union([Type.String(), Type.Null()]));
const Listed = Type.Object({
  id: Type.String(),
  name: Text,
  title: Text,
  spec: Type.Optional(Type.Object({ name: Text })),
});

interface Resolved {
  readonly ids: string[];
  /** For an id that nothing has now. It is passed on, because what was deleted keeps its history. */
  readonly suggestion: string;
}

const commandOf = (kind: NamedKind): string => (kind === 'maintenance' ? kind : `${kind}s`);

/** Not a type guard: anything else is still a string. */
export const mayBeId = (kind: NamedKind, text: string): boolean =>
  parserOf(kind === 'slo' ? SloId : Slug).check(text);

/**
 * The id of what was deleted wins over a name too: it still has a history and reports, and `delete shop`, run twice,
 * must not go on to another monitor whose name is shop.
 */
async function wasId(api: ApiClient, path: string, text: string): Promise<boolean> {
  if (!parserOf(Slug).check(text)) return false;
  try {
    return (await api.changes(`${path}/${text}`, { limit: 1 })).length > 0;
  } catch (error) {
    // Some kinds keep no history, and a team sees only its own.
    if (isTrustMonitorError(error, 'not_found') || isTrustMonitorError(error, 'auth.forbidden'))
      return false;
    throw error;
  }
}

/** Throws `not_found` for an unknown name, and `input.invalid` for an ambiguous one. */
async function resolveNames(
  api: ApiClient,
  kind: NamedKind,
  texts: readonly string[],
): Promise<Resolved> {
  const [path, noun] = [`/v1/${commandOf(kind)}`, kind.replace('-', ' ')];
  const asGiven = { ids: [...texts], suggestion: '' };
  const mayBeIds = texts.every((text) => mayBeId(kind, text));
  if (mayBeIds && texts.length <= MAX_PROBES) {
    const missing = await Promise.all(texts.map((id) => api.lacks(`${path}/${id}`)));
    if (!missing.includes(true)) return asGiven;
  }
  let all: Named[];
  try {
    const listed = (await api.section({ path, shown: Listed })) as Static<typeof Listed>[];
    all = listed.map(({ id, name, title, spec }) => ({ id, name: name ?? title ?? spec?.name }));
  } catch (cause) {
    if (mayBeIds) return asGiven;
    if (!isTrustMonitorError(cause, 'auth.forbidden')) throw cause;
    throw new TrustMonitorError(cause.code, `this token may not look up a ${noun} by its name`, {
      hint: 'give its id instead',
      cause,
    });
  }
  const known = new Set(all.map(({ id }) => id));
  const findByName = async (text: string) =>
    all.some(({ name }) => name === text) && !(await wasId(api, path, text))
      ? findNamed(all, text, noun)?.id
      : undefined;
  const ids: string[] = [];
  let suggestion = '';
  for (const text of texts) {
    const id = known.has(text) ? text : await findByName(text);
    if (id === undefined && !mayBeId(kind, text))
      throw noSuch(noun, text, all, `\`trustmonitor ${commandOf(kind)}\` lists them`);
    if (id === undefined) suggestion ||= suggestNamed(all, text);
    ids.push(id ?? text);
  }
  return { ids, suggestion };
}

/** Runs `use` with the id of the monitor that `text` means. */
export async function withMonitor<T>(
  api: ApiClient,
  text: string,
  use: (id: string) => Promise<T>,
): Promise<T> {
  const { ids, suggestion } = await resolveNames(api, 'monitor', [text]);
  return use(ids[0] ?? text).catch((error: unknown) => {
    throw addSuggestion(error, suggestion);
  });
}

function addSuggestion(error: unknown, suggestion: string): unknown {
  if (!isTrustMonitorError(error, 'not_found') || suggestion === '') return error;
  const { code, message, where, hint, fields } = error;
  return new TrustMonitorError(code, message + suggestion, { where, hint, fields });
}

/** Puts ids in place of the names on a command line. */
export async function resolveReferences(
  references: readonly Reference[],
  options: ApiOptions,
  context: Context,
): Promise<void> {
  // With ids alone, the command reports what is wrong, in its own order.
  const api = await connectApi(options, context.settings).catch((error: unknown) => {
    if (references.every(({ kind, texts }) => texts.every((text) => mayBeId(kind, text))))
      return null;
    throw error;
  });
  if (api === null) return;
  for (const reference of references) {
    const { ids, suggestion } = await resolveNames(api, reference.kind, reference.texts);
    reference.replace(ids);
    if (suggestion !== '') context.explain ??= (error) => addSuggestion(error, suggestion);
  }
}
