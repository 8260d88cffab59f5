/** Reads the deleted monitors that can be restored. */
import { route } from '@trustmonitor/client';
import { MAX_SEARCH_CHARS } from '../model/list-query.ts';
import { useFirstPage, useLastSeen, useResource } from './resource.ts';

export function routeDeleted(text: string, page: { limit?: number; total?: true } = {}) {
  const q = text.trim().slice(0, MAX_SEARCH_CHARS);
  return route('/v1/deleted-monitors', { ...page, ...(q !== '' && { q }) });
}

export const useDeletedCount = (): number =>
  useLastSeen(useResource(routeDeleted('', { limit: 1, total: true })))?.total ?? 0;

/** The first few that a search finds. None without a search. */
export const useDeletedMatches = (text: string) =>
  useFirstPage(text.trim() === '' ? null : routeDeleted(text, { limit: 10 })).data ?? [];
