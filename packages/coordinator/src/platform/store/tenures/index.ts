/**
 * Whose a monitor was is recorded when it changes. A tenure is a monitor's time with one client and in one group.
 *
 *     a monitor is created                    -> its first tenure begins
 *     it gets its first group                 -> that tenure goes on
 *     it gets its first client                -> all its tenures become that client's
 *     its client or its group changes         -> the tenure ends with the outlets that select it, and the next begins
 *     a label changes, and an outlet loses it -> the same
 *     it is deleted                           -> the tenure ends
 *     a status update is written              -> it stores the tenures whose outages it explains
 *
 * A client's outlet shows that client's tenures. Any other shows those in which it selected the monitor.
 */
export { adoptEarlierWrites } from './adopt.ts';
export { explains, decideAudience, recordAudiences, type Audience } from './audiences.ts';
export { changeOutlet } from './change-outlet.ts';
export { endGroup, renameGroup, selectGroupEndMs, selectGroupId } from './groups-table.ts';
export {
  foreseeRevisions,
  recordDeletions,
  recordRevisions,
  takeUnowned,
  type Deletion,
} from './record.ts';
export {
  selectClientParts,
  selectGroupParts,
  selectOutletParts,
  selectOutletTenures,
  type Part,
} from './parts.ts';
export {
  Tenures,
  clampToOutage,
  isGuarded,
  isHandover,
  nameTenure,
  type Reader,
  type Tenure,
} from './tenures.ts';
export { updateTenureClients } from './tenures-table.ts';
