/** The first `limit` names, then "and N more". */
export function listSome(names: readonly string[], limit = 5): string {
  const more = names.length - limit;
  return names.slice(0, limit).join(', ') + (more > 0 ? ` and ${more} more` : '');
}
