/** Tells a concurrent edit from the other refusals that have the code `conflict`. */

export const IF_MATCH_POINTER = '/if-match';

/** Whether the resource was changed or deleted after the version that the request names. */
export const isOutdated = (
  code: string,
  faults: readonly { readonly pointer: string }[],
): boolean => code === 'conflict' && faults.some(({ pointer }) => pointer === IF_MATCH_POINTER);
