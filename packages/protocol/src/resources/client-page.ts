/** A client's group and its first status page. Separate from the schemas, so that pages can load it alone. */
import type { Selector } from '../selectors/selector.ts';
import type { StatusPage } from './status-page.ts';

interface Owner {
  readonly id?: string;
  readonly selector?: Selector;
}

/** The name of the client's group, if its selector is just that. */
export function findClientGroup({ selector = {} }: Owner): string | undefined {
  const [group, ...others] = selector.groups ?? [];
  const isAlone = others.length === 0 && selector.labels === undefined;
  return isAlone && group?.includes('*') === false ? group : undefined;
}

/**
 * It is not listed, because the list is public and would name every client. It repeats the client's selector, because a
 * coordinator of 0.11.0 knows no clients, and would show all monitors.
 */
export const makeClientPage = (
  { id: client, selector = {} }: Owner,
  id: string,
  title: string,
): StatusPage => ({
  id,
  title,
  ...(client !== undefined && { client }),
  listed: false,
  groups: [{ name: 'Services', select: selector }],
});
