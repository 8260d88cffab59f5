/** Creates, changes and deletes teams. */
import { TrustMonitorError, isEverything, type Team, type TeamInput } from '@trustmonitor/protocol';
import { found, invalidInput } from '../runtime/input-errors.ts';
import { insertAudit, type Actor } from '../store/audit.ts';
import { selectChannels } from '../store/channels.ts';
import type { Database } from '../store/database.ts';
import { deleteTeam, lockTeam, selectMemberNames, upsertTeam } from './teams-table.ts';
import { lockClaims, followTeams } from './review.ts';

export function saveTeam(database: Database, id: string, input: TeamInput, actor: Actor) {
  const { selector, channels = [] } = input;
  if (isEverything(selector)) {
    const hint =
      'Name a group or a label, such as team=payments. A role for everything needs no team.';
    throw invalidInput('/selector', 'the team would have every monitor', hint);
  }
  return database.transaction(async (tx): Promise<Team> => {
    await lockClaims(tx);
    const before = await lockTeam(tx, id);
    const known = [...(await selectChannels(tx)).map((one) => one.id), ...(before?.channels ?? [])];
    const unknown = channels.find((channel) => !known.includes(channel));
    if (unknown !== undefined) {
      const hint = '`trustmonitor channels` lists existing ones.';
      throw invalidInput('/channels', `there is no channel ${unknown}`, hint);
    }
    const after = { id, name: input.name ?? before?.name ?? id, selector, channels };
    await upsertTeam(tx, after);
    await followTeams(tx);
    await insertAudit(tx, {
      actor,
      action: 'team.written',
      subject: id,
      detail: { before, after },
    });
    return after;
  });
}

export function removeTeam(database: Database, id: string, actor: Actor): Promise<void> {
  return database.transaction(async (tx) => {
    await lockClaims(tx);
    const before = found(await lockTeam(tx, id), `team ${id}`);
    const members = await selectMemberNames(tx, id);
    if (members.length > 0) {
      throw new TrustMonitorError('team.in_use', `${id} still has members: ${members.join(', ')}`, {
        hint: 'Change their roles, or remove them first.',
      });
    }
    await deleteTeam(tx, id);
    await followTeams(tx);
    await insertAudit(tx, { actor, action: 'team.deleted', subject: id, detail: { before } });
  });
}
