/** The routing that the rotation form writes. */
import { ALL_CHANNELS, parseRecipient, type RoutingInput } from '@trustmonitor/protocol';

export const NEXT = '/next';

export interface Rule {
  readonly isOn: boolean;
  /** A recipient, `NEXT`, or empty for no escalation. */
  readonly to: string;
  readonly minutes: string;
  /** Also add it to the rules that would skip it. */
  readonly fixesRules?: boolean;
}

/** Adds the rotation to the default rule, beside the channels that get its alerts. */
export function withRotation(
  spec: RoutingInput,
  rotation: string,
  { to, minutes }: Rule,
): RoutingInput {
  const later = to === NEXT ? rotation + NEXT : to;
  const kept = (spec.escalate ?? []).filter(({ notify }) => notify.join() !== later);
  const escalated =
    to === '' ? spec : { ...spec, escalate: [...kept, { after: `${minutes}m`, notify: [later] }] };
  return { ...escalated, notify: [...new Set([...(spec.notify ?? [ALL_CHANNELS]), rotation])] };
}

type Steps = Pick<RoutingInput, 'notify' | 'escalate'>;

export interface Skipping {
  readonly pointer: string;
  readonly rule: RoutingInput;
}

/** Whether its outages reach later steps of the rotation's escalation, but never the person on call. */
function skips({ notify = [], escalate = [] }: Steps, root: Steps, rotation: string): boolean {
  const all = [notify, ...escalate.map((step) => step.notify)].flat();
  if (all.includes(rotation)) return false;
  const isInherited = escalate === root.escalate && root.notify?.includes(rotation) === true;
  const pagesOthers = notify.some(
    (name) => name !== ALL_CHANNELS && parseRecipient(name).kind !== 'channel',
  );
  return all.includes(rotation + NEXT) || (isInherited && escalate.length > 0 && !pagesOthers);
}

/** The rules that skip the rotation, and the routing with the rotation in their first steps. */
export function fixSkipping(
  spec: RoutingInput,
  rotation: string,
): { skipping: Skipping[]; fixed: RoutingInput } {
  const skipping: Skipping[] = [];
  const visit = (rule: RoutingInput, parent: Steps, pointer: string): RoutingInput => {
    // No outage takes it.
    if (rule.severity?.includes('critical') === false) return rule;
    const { notify, escalate } = { ...parent, ...rule };
    const steps = { ...(notify && { notify }), ...(escalate && { escalate }) };
    const added = notify && skips(steps, spec, rotation) && { notify: [...notify, rotation] };
    if (added) skipping.push({ pointer, rule });
    const routes = rule.routes?.map((one, i) =>
      visit(one, { ...steps, ...added }, `${pointer}/routes/${i}`),
    );
    return { ...rule, ...added, ...(routes && { routes }) };
  };
  return { fixed: visit(spec, {}, ''), skipping };
}
