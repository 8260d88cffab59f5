/**
 * One-off checks. Agents run them like any job, but under a name that no monitor can have,
 * and with the check's id as the round. So their results can never be replayed as votes.
 */
export const ONE_OFF = 'one-off-check';

/**
 * The target of the built-in check whose failure is staged. An agent's guard refuses it, and so does
 * every kernel for TCP, so no packet is sent.
 */
export const SELF_CHECK_HOST = '255.255.255.255';

export function isOneOff({ monitor }: { readonly monitor: string }): boolean {
  return monitor === ONE_OFF;
}
