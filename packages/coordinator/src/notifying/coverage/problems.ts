/** What can be wrong with who is notified, in words, with its remedy. */
import {
  ESCALATION_LABEL,
  SILENT_LABEL,
  formatSpan,
  type GapResource,
  type Routing,
  type Selectable,
} from '@trustmonitor/protocol';
import { membersOf, nameOf } from '../../recipients/on-call/schedule.ts';
import { holds } from '../../platform/teams/index.ts';
import type { Known } from '../routing/config.ts';
import { findEscalation } from './escalation-fix.ts';

export interface Problem extends Pick<GapResource, 'id' | 'kind' | 'remedy'> {
  /** Follows the count of its subjects, for one and for several. Absent if it has no subjects. */
  readonly says?: readonly [one: string, several: string];
  /** May name people, channels and rotations, so it is not for readers who are limited to a team. */
  readonly detail?: string;
  /** Absent if it is open now. */
  readonly fromMs?: number | undefined;
  readonly fix?: NonNullable<GapResource['fix']>;
  /** What `oncall.gap` says of it, a day ahead. Null if it is not notified as a gap; absent: `paging.gap` does. */
  readonly notice?: ShiftNotice | null | undefined;
}

interface ShiftNotice {
  /** A rotation's id, or the address of a person whom the routing names. */
  readonly subject: string;
  readonly detail: string;
}

export const routedPersonNotice = (email: string, why: string): ShiftNotice => ({
  subject: email,
  detail: `A routing rule names ${email}, who ${why}. Alerts go to the fallback recipients instead`,
});

const OR_MARK = `If that is intended, add the label ${SILENT_LABEL.name}=${SILENT_LABEL.value}.`;
const NOBODY = ['notifies nobody', 'notify nobody'] as const;

/** The first rotation in which somebody may see the monitor's alerts. */
export function findRotationFor(
  monitor: Selectable | null,
  { rotations, people }: Known,
  tree: Routing,
): Problem['fix'] {
  const claim = { teams: monitor?.teams ?? [] };
  const found = rotations.find((rotation) =>
    membersOf(rotation, people).some(({ token }) => holds(token, 'incidents:read', claim)),
  );
  if (found === undefined) return undefined;
  const fix = { recipient: `rotation:${found.definition.id}`, name: nameOf(found) };
  const withEscalation =
    monitor !== null && findEscalation(monitor, tree, fix.recipient).length > 0;
  return withEscalation ? { ...fix, withEscalation } : fix;
}

/** A rotation whose people have all been removed still shows that somebody is meant to be paged. */
export const hasDesertedRotation = ({ rotations, people }: Known): boolean =>
  rotations.some(
    (one) => (one.definition.people ?? []).length > 0 && membersOf(one, people).length === 0,
  );

/** Whether recipients come from its own `alerts`, where a rotation can be added, or from the routing. */
export type Origin = { readonly fix?: Problem['fix'] | undefined } | 'routing';

function remedyFor(kind: Problem['kind'], origin: Origin, whom: string) {
  if (origin === 'routing') {
    return { id: `${kind}/routing`, remedy: `Name ${whom} in the routing rule. ${OR_MARK}` };
  }
  const { fix } = origin;
  return {
    id: `${kind}/${fix?.recipient ?? 'alerts'}`,
    remedy: `Add ${fix?.recipient ?? whom} to \`alerts\`, or remove \`alerts\` to follow the routing. ${OR_MARK}`,
    ...(fix && { fix }),
  };
}

export const noChannel: Problem = {
  id: 'nobody/channels',
  kind: 'nobody',
  says: NOBODY,
  detail: 'there is no channel',
  remedy: 'Add a channel.',
  notice: null,
};

export const reachesNobody = (origin: Origin): Problem => ({
  kind: 'nobody',
  says: NOBODY,
  ...remedyFor('nobody', origin, 'a channel, a person or a rotation'),
});

export const pagesNobody = (origin: Origin): Problem => ({
  kind: 'not_on_call',
  says: ['pages nobody on call', 'page nobody on call'],
  ...remedyFor('not_on_call', origin, 'a rotation or a person'),
});

export const SKIPS_ON_CALL = 'not_on_call/skipped';

export const skipsOnCall = (rotation: string): Problem => ({
  id: `${SKIPS_ON_CALL}/${rotation}`,
  kind: 'not_on_call',
  says: [
    'skips the person on call, and pages the next one',
    'skip the person on call, and page the next one',
  ],
  detail: `only ${rotation}/next is notified`,
  remedy: `Add the rotation to the first step: edit the rotation, or the rule's \`notify\`. ${OR_MARK}`,
});

export const onlyFailing = (channels: readonly string[]): Problem => ({
  id: `failing_channels/${channels.join()}`,
  kind: 'failing_channels',
  says: ['has only failing channels', 'have only failing channels'],
  detail: channels.join(', '),
  remedy: 'Send the channel a test to see why it fails, or add another recipient.',
  // The outbox has notices of its own.
  notice: null,
});

export const unreachable = (name: string, why: string, notice: Problem['notice']): Problem => ({
  id: `unreachable/${name}/${why}`,
  kind: 'unreachable',
  says: ['cannot reach the person to page', 'cannot reach the person to page'],
  detail: why,
  remedy:
    'Put somebody on call who has a working personal channel and a role for these alerts. Until then, they go to the fallback recipients instead.',
  notice,
});

/** `isOfPerson`: a shared channel may get it sooner. */
export function late(afterMs: number, isOfPerson: boolean): Problem {
  const when = `for the first ${formatSpan(afterMs)} of an alert`;
  const says = isOfPerson ? (['pages nobody', 'page nobody'] as const) : NOBODY;
  return {
    id: `late/${afterMs}`,
    kind: 'late',
    says: [`${says[0]} ${when}`, `${says[1]} ${when}`],
    remedy: `Shorten the first step's \`after\`, or ${isOfPerson ? 'page' : 'notify'} somebody at once. ${OR_MARK}`,
  };
}

/** Only for its notice. The list has the count in the subject's gap. */
export const wasUnreached: Problem = {
  id: 'unreached',
  kind: 'nobody',
  says: ['has had an alert that reached nobody', 'have had alerts that reached nobody'],
  remedy: '',
};

export const outOfHours: Problem = {
  id: 'unreachable/hours',
  kind: 'unreachable',
  says: ['pages nobody outside the rotations’ hours', 'page nobody outside the rotations’ hours'],
  remedy: 'Name a rotation for the other hours beside them, or give them a `fallback` channel.',
};

export const betweenHours: Problem = {
  id: 'unreachable/route-hours',
  kind: 'unreachable',
  says: [
    'pages nobody outside the hours of its rules',
    'page nobody outside the hours of their rules',
  ],
  remedy: 'Add a rule for the other hours, or name recipients in the default rule.',
};

export const unknownEscalation = (value: string): Problem => ({
  id: `unknown_escalation/${value}`,
  kind: 'unknown_escalation',
  says: [
    `has the label ${ESCALATION_LABEL}=${value}, which chooses nothing`,
    `have the label ${ESCALATION_LABEL}=${value}, which chooses nothing`,
  ],
  remedy:
    'Change the label, or add a routing rule that matches it. Until then, the other rules apply.',
});

export const severitiesLost = (severities: readonly string[]): Problem => ({
  id: `severity/${severities.join()}`,
  kind: 'severity',
  says: [
    `notifies nobody of ${severities.join(' or ')} alerts`,
    `notify nobody of ${severities.join(' or ')} alerts`,
  ],
  remedy: `Add a routing rule with \`severity: [${severities.join(', ')}]\` that names a recipient, or a channel that does not page. ${OR_MARK}`,
});

export const noVerdict: Problem = {
  id: 'no_verdict',
  kind: 'no_verdict',
  says: [
    'has no verdict, so its outage would go unnoticed',
    'have no verdict, so their outages would go unnoticed',
  ],
  remedy: 'Open the monitor to see why its agents abstain, then fix or pause it.',
};

export const brokenRule = (fault: string): Problem => ({
  id: `composite_rule/${fault}`,
  kind: 'composite_rule',
  says: [`can never be down: ${fault}`, `can never be down. For each, ${fault}`],
  remedy: 'Change `members` or `downWhen`. Until then, its members page for themselves.',
  // It is announced as a monitor without a verdict.
  notice: null,
});
