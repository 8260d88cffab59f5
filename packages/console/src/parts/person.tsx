/** People by name. The API identifies an actor by an email address or a token's name. */
import { useCallback } from 'react';
import { useResource } from '../api/resource.ts';
import { useMay, useSession } from '../session.tsx';

export function useNameOf(): (actor: string) => string {
  // Every role may list people, but not every token.
  const [{ user }, mayRead] = [useSession(), useMay('users:read')];
  const users = useResource(mayRead || user !== undefined ? '/v1/users' : null).data;
  return useCallback(
    (actor) =>
      users?.data.find(({ email }) => email === actor.replace(/^oidc:/, ''))?.name ?? actor,
    [users],
  );
}

export function Person({ actor }: { readonly actor: string }) {
  return <bdi>{useNameOf()(actor)}</bdi>;
}
