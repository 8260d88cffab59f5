/** Teams own monitors and what selects them, and limit a person to those. `rules.ts` says who owns what. */
export { decideClaim, isOwn, listOwn, showTeams, takenId } from './claims.ts';
export { selectClaimed, updateClaim, type ClaimedKind } from './claims-table.ts';
export { selectEverSelectable, selectMemberships, type Memberships } from './members-table.ts';
export { placeMonitors, storePlaces } from './membership.ts';
export { OTHER_CHANNEL, Reach, holds, reachOf } from './reach.ts';
export { listHiddenRegions, requireOwnRegions } from './regions.ts';
export { confineRoutes, type CalleeRoles } from './routes.ts';
export { lockTeam, selectTeams } from './teams-table.ts';
export { requireOwnChannel, requireOwnChannels, requireWritable } from './writable.ts';
