/** Where a coordinator serves a status page. Separate from the schema, so that pages can load it alone. */
import type { StatusPage } from './status-page.ts';

type Addressed = Pick<StatusPage, 'id' | 'access' | 'listed' | 'linkKey'>;

/** Whether only its address keeps strangers out. */
export const isOpenByLink = ({ access = 'public', listed }: Addressed): boolean =>
  access === 'public' && listed === false;

/** Ends with a slash. No id has an underscore. */
export const pagePath = (page: Addressed): string =>
  `/status/${page.id}${isOpenByLink(page) && page.linkKey !== undefined ? `_${page.linkKey}` : ''}/`;
