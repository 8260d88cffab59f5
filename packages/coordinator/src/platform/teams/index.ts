/** Teams limit a person to the monitors that a selector matches. */
export { Reach, holds, reachOf } from './reach.ts';
export { lockTeam, selectTeams } from './teams-table.ts';
export {
  owningBySelector,
  requireOwnChannel,
  requireOwnChannels,
  requireWritable,
  takenId,
} from './writable.ts';
