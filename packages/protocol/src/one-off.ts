/**
 * One-off checks. Agents run and sign them like any job, but under a name that no monitor can have,
 * and with the check's id as the round. So their results can never be replayed as votes.
 */
export const ONE_OFF = 'one-off-check';

export function isOneOff({ monitor }: { readonly monitor: string }): boolean {
  return monitor === ONE_OFF;
}
