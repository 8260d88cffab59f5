/** Whom an alert can notify: channels, rotations and people. */
import { ALL_CHANNELS, EVERYBODY } from '@trustmonitor/protocol';
import { getAll } from '../api/client.ts';
import { useRead, useResource } from '../api/resource.ts';
import { usePeople } from './overrides.tsx';
import type { Choices } from '../parts/written-fields.tsx';
import { may, useSession } from '../session.tsx';

const useChannels = () =>
  useRead(useMayList() ? 'all /v1/channels' : null, (signal) => getAll('/v1/channels', 500, signal))
    .data ?? [];

/** The id stands in for a channel without a name. */
export function useChannelNames(): (id: string) => string {
  const names = new Map(useChannels().map(({ id, name }) => [id, name]));
  return (id) => names.get(id) ?? id;
}

/** Those that a monitor or an SLO can name. */
export function useRecipients(): Choices {
  const channels = useChannels();
  return [
    ...useOnCallRecipients(),
    ...channels.flatMap(({ id, name = id, only }) => (only ? [] : [[id, name] as const])),
  ];
}

/** Those that a routing rule can name. */
export const useRoutedRecipients = (): Choices => [
  ...useRecipients(),
  [EVERYBODY, 'Everybody'],
  [ALL_CHANNELS, 'All shared channels'],
];

/** Also for one that is not on offer, such as a person who has left. */
export const recipientName = (known: Choices, id: string): string =>
  known.find(([one]) => one === id)?.[1] ?? id.replace(/^(?:person|rotation):/, '');

function useOnCallRecipients(): Choices {
  const rotations = useResource(useMayList() ? '/v1/on-call' : null).data?.data ?? [];
  return [
    ...rotations.flatMap(rotationChoices),
    ...usePeople().map(([email, name]) => [`person:${email}`, name] as const),
  ];
}

export const rotationChoices = ({
  id,
  name,
}: {
  readonly id: string;
  readonly name: string;
}): Choices => [
  [`rotation:${id}`, `${name} (on call)`],
  [`rotation:${id}/next`, `${name} (next on call)`],
];

/** Every role may, in a team too; a token may lack the scope. */
export function useMayList(): boolean {
  const session = useSession();
  return may(session, 'channels:read') || (session.teams ?? []).length > 0;
}

export const useEscalations = () =>
  useResource(useMayList() ? '/v1/escalations' : null).data?.data ?? [];
