/** Sentences that say whom alerts would miss, for forms and confirmations. */
import type { Channel, OnCallResource, StatusPage, UserResource } from '@trustmonitor/protocol';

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

/** For the removal of a person. */
export function dutiesOf(
  email: string | null,
  rotations: readonly Pick<OnCallResource, 'name' | 'shifts'>[],
): string[] {
  return rotations.flatMap(({ name, shifts }) => {
    const at = shifts.findIndex(({ people }) => people.some((one) => one.email === email));
    if (email === null || at === -1) return [];
    return `They are on call in ${name} ${at === 0 ? 'now' : 'later'}, which leaves a gap until you edit it.`;
  });
}

/** A monitor's own `alerts` replace the routing rules. */
export function bypassing(
  monitors: readonly { name: string; alerts?: readonly { notify: string }[] | null }[],
): string | null {
  const names = monitors
    .filter(({ alerts }) => (alerts?.length ?? 0) > 0)
    .filter(({ alerts }) => alerts?.some(({ notify }) => notify.startsWith('rotation:')) !== true)
    .map(({ name }) => name);
  if (names.length === 0) return null;
  return `These monitors name their own channels, and will not notify the rotation until you edit them: ${some(names)}.`;
}

const CARRIED: Partial<Record<Channel['type'], string>> = {
  email:
    'It is the last email channel, so people on call get no mail, and invitations are not mailed.',
  twilio: 'It is the last Twilio channel, so people on call get no SMS or calls.',
};

/** What else stops when a channel is deleted. */
export function lossesWithout(
  { id, type }: Pick<Channel, 'id' | 'type'>,
  all: readonly Pick<Channel, 'id' | 'type'>[],
  pages: readonly Pick<StatusPage, 'title' | 'updates'>[],
): string[] {
  const carried = all.some((one) => one.type === type && one.id !== id) ? undefined : CARRIED[type];
  const titles = pages.filter(({ updates }) => updates?.channel === id).map(({ title }) => title);
  return [
    ...(carried === undefined ? [] : [carried]),
    ...(titles.length === 0 ? [] : [`The subscribers of ${some(titles)} get no more mail.`]),
  ];
}
