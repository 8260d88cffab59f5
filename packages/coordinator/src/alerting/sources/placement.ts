/** Which teams an alert belongs to, and which escalation it may choose. */
import {
  ESCALATION_LABEL,
  isSelected,
  pickBy,
  selectableOfSource,
  type Source,
  type Team,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectTeams } from '../../platform/teams/index.ts';
import {
  loadNamedEscalations,
  type NamedEscalation,
} from '../../recipients/on-call/escalation-teams.ts';

type Labels = Readonly<Record<string, string>>;

export interface Teams {
  readonly teams: readonly Team[];
  readonly escalations: readonly NamedEscalation[];
}

interface Placed {
  readonly teams: string[];
  readonly labels: Labels;
  /** Says why a label was removed. */
  readonly note?: string;
}

export async function loadTeams(db: Queryable): Promise<Teams> {
  const teams = await selectTeams(db);
  return { teams, escalations: teams.length === 0 ? [] : await loadNamedEscalations(db, teams) };
}

/**
 * The source of a team cannot label its way into another, or into another's escalation. The alert of a shared source
 * belongs to the teams that select it, or else to the one team whose escalation it chooses, whose people must see it.
 */
export function placeAlert(source: Source, sent: Labels, { teams, escalations }: Teams): Placed {
  const { id, group = null, labels: own = {} } = source;
  const findTeams = (labels: Labels): string[] =>
    teams
      .filter(({ selector }) =>
        isSelected(selectableOfSource({ source: id, group, labels }), selector),
      )
      .map((team) => team.id);
  const labels = { ...sent, ...own };
  const chosen = escalations.filter((one) => one.id === labels[ESCALATION_LABEL]);
  const owners = findTeams(own);
  if (owners.length === 0) {
    const selecting = findTeams(labels);
    const paged = [...new Set(chosen.flatMap((one) => one.teams))];
    return { teams: selecting.length === 0 && paged.length === 1 ? paged : selecting, labels };
  }
  const foreign = chosen.find((one) => !one.teams.some((team) => owners.includes(team)));
  // The source's own labels are written by somebody who has all teams.
  if (foreign === undefined || ESCALATION_LABEL in own) return { teams: owners, labels };
  return {
    teams: owners,
    labels: pickBy(labels, (_value, name) => name !== ESCALATION_LABEL),
    note: `The label ${ESCALATION_LABEL}=${foreign.id} was ignored: it is not an escalation of ${owners.join(' or ')}.`,
  };
}
