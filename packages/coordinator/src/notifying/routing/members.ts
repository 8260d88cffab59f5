/** Validates a composite's members: they must exist, be no composites, and be enough for its threshold. */
import {
  findRuleFault,
  isMemberOf,
  type Combinable,
  type FieldError,
  type Monitor,
} from '@trustmonitor/protocol';
import type { Reach } from '../../platform/teams/index.ts';

type Candidate = Combinable & { readonly teams: readonly string[] };

/** Explicit ids only. */
export const listMemberIds = ({ rule }: Combinable): readonly string[] =>
  Array.isArray(rule?.members) ? rule.members : [];

/** `all`: the monitors after the change. */
export function findMemberFaults(
  { id, enabled }: Monitor,
  all: ReadonlyMap<string, Candidate>,
  reach: Reach,
): FieldError[] {
  const composite = all.get(id);
  if (!composite?.rule) return [];
  const others = [...all.values()].filter((one) => one !== composite);
  if (others.some((one) => listMemberIds(one).includes(id))) {
    return [{ pointer: '/type', detail: 'cannot be composite while it is a member of one' }];
  }
  if (Array.isArray(composite.rule.members)) {
    return composite.rule.members.flatMap((member, i) => {
      const [found, pointer] = [all.get(member), `/members/${i}`];
      if (found === undefined || !reach.has(found))
        return { pointer, detail: `there is no monitor ${member}` };
      return found.rule
        ? { pointer, detail: `${member} is a composite: name its members instead` }
        : [];
    });
  }
  const size = others.filter((one) => isMemberOf(composite, one)).length;
  // One whose selector has lost its matches can still be paused.
  const fault = enabled ? findRuleFault(composite.rule, size) : null;
  if (fault === null) return [];
  return size === 0
    ? [{ pointer: '/members', detail: 'matches no monitor' }]
    : [{ pointer: '/downWhen', detail: `cannot be reached: ${fault}` }];
}
