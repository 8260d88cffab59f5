/**
 * Whose something is, is recorded when it happens.
 *
 *     a monitor is created                   -> its first tenure begins, in the group that has that name, or in a new one
 *     its group changes                      -> the tenure ends with the clients that select it, and the next begins
 *     a label changes, and a client loses it -> the same
 *     that is undone at once                 -> the new tenure is deleted, and the one before goes on
 *     it is deleted                          -> the tenure ends
 *     a client is written                    -> it gets the ended tenures of the groups that it selects
 *     a client is deleted                    -> its tenures keep it under a key that no later client has
 *     a status update is written             -> it stores the tenures whose outages it explains
 *
 * Only a tenure that has not ended belongs to the clients that select the monitor today.
 */
export { adoptEarlierWrites } from './adopt.ts';
export { explains, decideAudience, recordAudiences, type Audience } from './audiences.ts';
export { changeClient } from './change-client.ts';
export { endGroup, renameGroup, selectGroupEndMs, selectGroupId } from './groups-table.ts';
export { recordDeletions, recordRevisions, type Deletion } from './record.ts';
export { selectClientParts, selectGroupParts, type Part } from './parts.ts';
export { Tenures, clampToOutage, isHandover, type Reader, type Tenure } from './tenures.ts';
