/** The context of status page routes. */
import type { PageDirectory } from '../../../status-page/directory.ts';
import type { ApiContext } from '../../context.ts';

export interface PageContext extends ApiContext {
  readonly directory: PageDirectory;
}
