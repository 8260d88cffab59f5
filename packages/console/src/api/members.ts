/** A composite's members, which follow the changes of state. */
import { route } from '@trustmonitor/client';
import { useResource } from './resource.ts';

export const useMembers = (id: string) =>
  useResource(route('/v1/monitors/{id}/members', { id }), {
    on: ({ type }) => type === 'verdict.changed',
    everyMs: 30_000,
  });
