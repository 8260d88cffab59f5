/** Sentences that say whom alerts would miss, for forms. */
import type { UserResource } from '@trustmonitor/protocol';

const MAX_NAMED = 5;

function some(names: readonly string[]): string {
  const more = names.length - MAX_NAMED;
  return names.slice(0, MAX_NAMED).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

export function caveatsOf({
  name,
  state,
  roles,
}: Pick<UserResource, 'name' | 'state' | 'roles'>): string[] {
  const teams = roles.flatMap(({ team }) => team ?? []);
  const acting = roles.filter(({ role }) => role !== 'viewer');
  const caveats = state === 'invited' ? ['has not accepted the invitation'] : [];
  if (teams.length > 0 && teams.length === roles.length) {
    caveats.push(`gets only the alerts of ${some(teams)}`);
  } else if (acting.length > 0 && acting.every(({ team }) => team !== undefined)) {
    caveats.push(
      `can acknowledge only the alerts of ${some(acting.flatMap(({ team }) => team ?? []))}`,
    );
  }
  if (acting.length === 0) caveats.push('cannot acknowledge as a viewer');
  return caveats.length === 0 ? [] : [`${name} ${caveats.join(', and ')}.`];
}
