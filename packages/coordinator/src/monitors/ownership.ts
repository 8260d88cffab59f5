/**
 * Ownership rules for monitors, SLOs and maintenance windows.
 *
 * Only its owner can apply or prune a resource. One without an owner (created through the API) is
 * adopted by the first plan that lists it. Another owner's resource requires `takeOver`.
 */
import { DEFAULT_OWNER, TrustMonitorError, type OwnerName } from '@trustmonitor/protocol';

export interface Ownership {
  readonly owner: OwnerName;
  /** Delete the owner's resources that the plan omits. */
  readonly prune: boolean;
  readonly takeOver: boolean;
}

/** Throws `input.invalid` if a plan prunes without naming its owner. */
export function ownerOf(plan: { owner?: OwnerName; prune?: boolean }): OwnerName {
  if (plan.owner !== undefined) return plan.owner;
  if (plan.prune !== true) return DEFAULT_OWNER;
  throw new TrustMonitorError('input.invalid', 'pruning requires an owner', {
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

/** Throws `monitor.owned`, listing every resource that the plan may not write. */
export function requireWritable(
  plan: Ownership,
  owners: readonly (OwnerName | null)[],
  pointerOf: (index: number) => string,
): void {
  const fields = owners.flatMap((owner, i) => {
    const detail = `belongs to the owner "${owner ?? ''}"`;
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
