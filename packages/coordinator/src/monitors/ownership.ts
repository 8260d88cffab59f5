/**
 * Who may apply what, alike for monitors, SLOs and maintenance windows.
 *
 * Whatever was applied bears the name of its owner, and is applied again or pruned only under that name.
 * What has no owner (it was made over the API) is adopted by the first plan that names it; what has
 * another is taken over only where the plan says so.
 */
import { DEFAULT_OWNER, TrustMonitorError, type OwnerName } from '@trustmonitor/protocol';

export interface Ownership {
  readonly owner: OwnerName;
  /** Delete what the owner has applied and the plan leaves out. */
  readonly prune: boolean;
  readonly takeOver: boolean;
}

/** Whose plan it is. Throws `input.invalid` for one that prunes and does not say whose monitors. */
export function ownerOf(plan: { owner?: OwnerName; prune?: boolean }): OwnerName {
  if (plan.owner !== undefined) return plan.owner;
  if (plan.prune !== true) return DEFAULT_OWNER;
  throw new TrustMonitorError('input.invalid', 'pruning must say whose monitors it is about', {
    where: '/owner',
    fields: [{ pointer: '/owner', detail: 'is required with prune' }],
    hint: `Name the owner; what was applied without a name has the owner ${DEFAULT_OWNER}.`,
  });
}

export function mayWrite({ owner, takeOver }: Ownership, current: OwnerName | null): boolean {
  return takeOver || current === null || current === owner;
}

/** Whether something that the plan leaves out is deleted. */
export function prunes({ owner, prune }: Ownership, current: OwnerName | null): boolean {
  return prune && current === owner;
}

/** Throws `monitor.owned` for all that the plan may not write. `pointerOf` names each by its place. */
export function requireWritable(
  plan: Ownership,
  owners: readonly (OwnerName | null)[],
  pointerOf: (index: number) => string,
): void {
  const fields = owners.flatMap((owner, i) => {
    const detail = `belongs to the owner "${owner ?? ''}", who has applied it`;
    return mayWrite(plan, owner) ? [] : [{ pointer: pointerOf(i), detail }];
  });
  const [first] = fields;
  if (first === undefined) return;
  throw new TrustMonitorError('monitor.owned', `${first.pointer} ${first.detail}`, {
    fields,
    where: first.pointer,
    hint: 'Apply under that name (owner), take it over (--take-over; takeOver in the API), or choose another id.',
  });
}
