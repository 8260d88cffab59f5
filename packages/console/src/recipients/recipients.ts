/** Whom an alert can notify: channels, rotations and people. */
import { useAll, useResource } from '../api/resource.ts';
import { usePeople } from './overrides.tsx';
import type { Choices } from '../parts/written-fields.tsx';
import { may, useSession } from '../session.tsx';

export function useRecipients(): Choices {
  const channels = useAll('/v1/channels', 500).data ?? [];
  return [...channels.map(({ id }) => [id, id] as const), ...useOnCallRecipients()];
}

export function useOnCallRecipients(): Choices {
  // A role in a team does not list rotations.
  const mayList = may({ ...useSession(), teams: [] }, 'channels:read');
  const rotations = useResource(mayList ? '/v1/rotations' : null).data?.data ?? [];
  return [
    ...rotations.flatMap(({ id, name = id }) => [
      [`rotation:${id}`, `${name} (on call)`] as const,
      [`rotation:${id}/next`, `${name} (next on call)`] as const,
    ]),
    ...usePeople().map(([email, name]) => [`person:${email}`, name] as const),
  ];
}
