/**
 * A coordinator of 0.4.0 or earlier takes `people:all` for a deleted channel. So a stored list that
 * has it ends with it again and with the people of the time of writing, whom such a coordinator pages.
 */
import { EVERYBODY, type Routing } from '@trustmonitor/protocol';

export const toStored = (tree: Routing, emails: readonly string[]): Routing =>
  mapEverybody(tree, (names) => [...names, EVERYBODY, ...emails.map((one) => `person:${one}`)]);

export const fromStored = (tree: Routing): Routing =>
  mapEverybody(tree, (names) => names.slice(0, names.lastIndexOf(EVERYBODY)));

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
