/**
 * The routing tree is read both as it is written and in the form that releases up to 0.11.0 store:
 *
 * - A list with `people:all` ends with that name again, followed by the people of the time of writing.
 * - A route with `hours` continues, keeps its own `continue` under `written`, and has a twin for the other hours.
 *
 * Only the repeated name is still written, because 0.11.0 would read a plain `['people:all']` as nobody. It does not know
 * `channels:all`, so that is repeated likewise, followed by the channels of the time of writing. Once that release
 * cannot run beside this one, a conversion can store the plain tree, and replace this file.
 */
import { ALL_CHANNELS, EVERYBODY, parseRecipient, type Routing } from '@trustmonitor/protocol';

/** `channels`: the ids of the shared channels. */
export const toStored = (tree: Routing, channels: readonly string[]): Routing =>
  mapNames(tree, (names, later) => [
    ...names,
    ...(names.includes(ALL_CHANNELS)
      ? [ALL_CHANNELS, ...channels.filter((id) => !later.includes(id))]
      : []),
    ...(names.includes(EVERYBODY) ? [EVERYBODY] : []),
  ]);

export const fromStored = (tree: Routing): Routing =>
  mapNames(withoutAllHours(tree), (names) =>
    withoutRepetition(withoutRepetition(names, EVERYBODY, 'person'), ALL_CHANNELS, 'channel'),
  );

function withoutRepetition(names: string[], all: string, kind: 'person' | 'channel'): string[] {
  const last = names.lastIndexOf(all);
  const isAppended =
    last > names.indexOf(all) &&
    names.slice(last + 1).every((name) => parseRecipient(name).kind === kind);
  return isAppended ? names.slice(0, last) : names;
}

interface StoredRoute extends Routing {
  readonly written?: Pick<Routing, 'continue'>;
  readonly isOtherHours?: true;
}

function withoutAllHours({ written, ...stored }: StoredRoute): Routing {
  const { continue: _always, ...rest } = stored;
  const rule = written ? { ...rest, ...written } : stored;
  const routes = rule.routes?.filter((one: StoredRoute) => !one.isOtherHours).map(withoutAllHours);
  return routes ? { ...rule, routes } : rule;
}

/** `later`: the names in the rule's later steps. */
function mapNames(rule: Routing, change: (names: string[], later: string[]) => string[]): Routing {
  const { notify, escalate, routes } = rule;
  const changed = (names: string[], atMs: number) =>
    change(
      names,
      (escalate ?? []).flatMap((step) => (step.afterMs > atMs ? step.notify : [])),
    );
  return {
    ...rule,
    ...(notify && { notify: changed(notify, 0) }),
    ...(escalate && {
      escalate: escalate.map((step) => ({ ...step, notify: changed(step.notify, step.afterMs) })),
    }),
    ...(routes && { routes: routes.map((one) => mapNames(one, change)) }),
  };
}
