/**
 * A client is a row, and each monitor, status page, SLA and limited channel stores whose it is. `mayShow` decides from
 * that what is shown. The files here find the client of what is written without one, once, at that write.
 */
export type { Assignment } from './assignment.ts';
export { assignEarlierWrites } from './earlier-writes.ts';
export { findClientOfGroup, requireAnyClient, requireClient } from './find.ts';
export { CLIENTS } from './resource.ts';
export { nameKey, withOwner } from './rules.ts';
export {
  assignMonitors,
  assignOutlet,
  describeOutlet,
  readAssignment,
  storeAssignment,
  writeClient,
} from './store.ts';
