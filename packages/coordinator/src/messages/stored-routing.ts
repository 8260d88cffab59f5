/**
 * The routing tree is read both as it is written and in the form that releases up to 0.11.0 store:
 *
 * - A list with `people:all` ends with that name again, followed by the people of the time of writing.
 * - A route with `hours` continues, keeps its own `continue` under `written`, and has a twin for the other hours.
 *
 * Only the repeated name is still written, because 0.11.0 would read a plain `['people:all']` as nobody. Once that release
 * cannot run beside this one, a conversion can store the plain tree, and replace this file.
 */
import { EVERYBODY, parseRecipient, type Routing } from '@trustmonitor/protocol';

export const toStored = (tree: Routing): Routing =>
  mapEverybody(tree, (names) => [...names, EVERYBODY]);

export const fromStored = (tree: Routing): Routing =>
  mapEverybody(withoutAllHours(tree), withoutRepetition);

function withoutRepetition(names: string[]): string[] {
  const last = names.lastIndexOf(EVERYBODY);
  const isAppended =
    last > names.indexOf(EVERYBODY) &&
    names.slice(last + 1).every((name) => parseRecipient(name).kind === 'person');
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

function mapEverybody(rule: Routing, change: (names: string[]) => string[]): Routing {
  const { notify, escalate, routes } = rule;
  const changed = (names: string[]) => (names.includes(EVERYBODY) ? change(names) : names);
  return {
    ...rule,
    ...(notify && { notify: changed(notify) }),
    ...(escalate && {
      escalate: escalate.map((step) => ({ ...step, notify: changed(step.notify) })),
    }),
    ...(routes && { routes: routes.map((one) => mapEverybody(one, change)) }),
  };
}
