/**
 * A composite is signed as a heartbeat that takes no pings, with its rule in an assertion. A coordinator from before
 * composites finds no pings to judge, so it shows the monitor as unknown, and lets the members page.
 */
import { badField } from '../../parsing/bad-field.ts';
import { parserOf } from '../../parsing/parse.ts';
import type { CheckCommon } from '../common.ts';
import { CompositeRule } from '../composite-rule.ts';
import type { HeartbeatCheck } from '../heartbeat.ts';
import type { DecodedCommon } from './assertions.ts';
import type { LayoutRow } from './spelling.ts';
import { COMPOSITE_PERIOD_MS } from './types.ts';

export interface CompositeCheck extends DecodedCommon {
  type: 'composite';
  /** Null only for a made-up definition in somebody's evidence. */
  rule: CompositeRule | null;
}

/** The limit of an assertion's text. */
const MAX_RULE_CHARS = 4_096;

/** Verifiers know `degraded` only as slow. So such a vote has this `durationMs`, and no other vote has any. */
export const DEGRADED_COMPOSITE_MS = 1;
const DEGRADED_AFTER_MS = DEGRADED_COMPOSITE_MS - 1;

const ruleParser = parserOf(CompositeRule);

function decodeRule([first]: CheckCommon['assertions']): CompositeRule | null {
  if (first?.subject !== 'body') return null;
  try {
    return ruleParser.parse(JSON.parse(first.value));
  } catch {
    return null;
  }
}

export const decodeComposite = ({
  heartbeat: _noPings,
  ...common
}: HeartbeatCheck): CompositeCheck => ({
  ...common,
  type: 'composite',
  assertions: [],
  degradedAfterMs: null,
  rule: decodeRule(common.assertions),
});

/** Throws `input.invalid` for a rule that is too long. */
export function encodeComposite({ rule, ...common }: CompositeCheck): HeartbeatCheck {
  const value = JSON.stringify(rule && { members: rule.members, downWhen: rule.downWhen });
  if (value.length > MAX_RULE_CHARS) {
    const advice = 'give them a label, and write {labels: {service: web}}';
    throw badField('/members', `is too long: ${advice}`);
  }
  return {
    ...common,
    type: 'heartbeat',
    assertions: [{ subject: 'body', op: '==', value }],
    degradedAfterMs: DEGRADED_AFTER_MS,
    heartbeat: { periodMs: COMPOSITE_PERIOD_MS, graceMs: 0 },
  };
}

/** Whether the subject of a signed statement is a composite. */
export const isCompositeSubject = (name: string): boolean =>
  name === `heartbeat every ${COMPOSITE_PERIOD_MS}s`;

/** A signed subject's name, for display. */
export const describeSubject = (name: string): string =>
  isCompositeSubject(name) ? 'a composite of other monitors' : name;

export const COMPOSITE_LAYOUTS: readonly LayoutRow[] = [
  {
    of: 'type: composite',
    field: 'assertions',
    holds: 'One assertion on `body`, whose value is JSON with `members` and `downWhen`.',
  },
  {
    of: 'type: composite',
    field: 'degradedAfterMs',
    holds: `${DEGRADED_AFTER_MS}, which a \`degraded\` vote exceeds with its \`durationMs\` of ${DEGRADED_COMPOSITE_MS}.`,
  },
];
