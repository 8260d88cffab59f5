/** How teams are stored. No file holds them. */
import {
  aboutField,
  TrustMonitorError,
  isEverything,
  type Team,
  type TeamInput,
} from '@trustmonitor/protocol';
import { invalidInput } from '../runtime/input-errors.ts';
import { insertAudit } from '../store/audit.ts';
import { lockClaims, followTeams } from '../teams/review.ts';
import {
  deleteTeam,
  lockTeam,
  selectMemberNames,
  selectTeams,
  upsertTeam,
} from '../teams/teams-table.ts';
import type { Storage } from './resource.ts';
import { keepingRegions, requireNoRegion } from '../teams/regions.ts';

interface StoredTeam {
  readonly definition: Team;
  readonly owner: null;
}

export const TEAMS: Storage<TeamInput, TeamInput & { readonly id: string }, StoredTeam> = {
  prepare({ id, ...input }) {
    if (id === undefined)
      throw invalidInput(
        '/id',
        aboutField('/id', 'is missing'),
        'Give the team an id, such as payments.',
      );
    if (!isEverything(input.selector)) return { id, ...input };
    const hint =
      'Name a group or a label, such as team=payments. A role for everything needs no team.';
    throw invalidInput('/selector', 'the team would have every monitor', hint);
  },
  idOf: ({ id }) => id,
  select: async (db) =>
    new Map((await selectTeams(db)).map((team) => [team.id, { definition: team, owner: null }])),

  validate({ item, stored }, { channels }) {
    const known = [...channels.map(({ id }) => id), ...(stored?.definition.channels ?? [])];
    const unknown = item.channels?.find((channel) => !known.includes(channel));
    if (unknown === undefined) return;
    const hint = '`trustmonitor channels` lists existing ones.';
    throw invalidInput('/channels', `there is no channel ${unknown}`, hint);
  },
  async requireUnused(db, { pruned }) {
    for (const id of pruned) {
      const members = await selectMemberNames(db, id);
      if (members.length === 0) continue;
      throw new TrustMonitorError('team.in_use', `${id} still has members: ${members.join(', ')}`, {
        hint: 'Change their roles, or remove them first.',
      });
    }
  },

  locksRecipients: true,
  async lock(tx, { ids, pruned }) {
    await lockClaims(tx);
    for (const id of [...ids, ...pruned]) await lockTeam(tx, id);
  },
  async write(tx, changed, _run, { actor }) {
    for (const { item, stored } of changed) {
      const [{ id, name, selector, channels = [] }, before] = [item, stored?.definition ?? null];
      const after = { id, name: name ?? before?.name ?? id, selector, channels };
      await upsertTeam(tx, after);
      await keepingRegions(tx, () => followTeams(tx));
      await insertAudit(tx, {
        actor,
        action: 'team.written',
        subject: id,
        detail: { before, after },
      });
    }
  },
  async remove(tx, pruned, _run, { actor }) {
    for (const { definition: before } of pruned) {
      await requireNoRegion(tx, before.id);
      await deleteTeam(tx, before.id);
      await followTeams(tx);
      await insertAudit(tx, {
        actor,
        action: 'team.deleted',
        subject: before.id,
        detail: { before },
      });
    }
  },
};
