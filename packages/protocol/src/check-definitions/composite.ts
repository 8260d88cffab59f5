/** `composite`: down when enough of its members are. The coordinator votes on it. */
import { badField, missing, refuseFields } from '../parsing/bad-field.ts';
import { isEverything } from '../selectors/selection.ts';
import type { Selector } from '../selectors/selector.ts';
import { decodeCheck, encodeCheck, type CompositeCheck } from './codec/index.ts';
import type { CheckCommon } from './common.ts';
import { DownWhen, Members, type CompositeRule } from './composite-rule.ts';
import { HeartbeatCheck } from './heartbeat.ts';
import { checkKind } from './kind.ts';

const MAX_NAMED = 8;

function completeDownWhen(written: string | number = 'all'): CompositeRule['downWhen'] {
  const text = String(written).replace(' %', '%');
  if (/^[1-9]\d{0,5}$/.test(text)) return Number(text);
  if (/^(?:all|any|100%|[1-9]\d?%)$/.test(text)) return text;
  throw badField(
    '/downWhen',
    'must be all, any, a number from 1, or a whole percentage from 1% to 100%',
  );
}

/** A selector's keys get one order, so that the same rule has the same digest. */
function completeMembers(members: CompositeRule['members'] | undefined): CompositeRule['members'] {
  const example = 'write ids such as [web-1, web-2], or a selector such as {groups: [Web]}';
  if (members === undefined) throw missing('/members', `is required: ${example}`);
  if (Array.isArray(members)) return members;
  if (isEverything(members)) throw badField('/members', `selects every monitor: ${example}`);
  const { monitors, groups, labels = {} } = members;
  const sorted = Object.entries(labels).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return {
    ...(monitors && { monitors }),
    ...(groups && { groups }),
    ...(sorted.length > 0 && { labels: Object.fromEntries(sorted) }),
  };
}

function requireReachable({ members, downWhen }: CompositeRule): void {
  if (Array.isArray(members) && typeof downWhen === 'number' && downWhen > members.length) {
    throw badField(
      '/downWhen',
      `cannot be reached: write at most ${members.length}, the number of members`,
    );
  }
}

/** Replaces the selector of a composite that has one. */
export function mapMembers<Definition extends CheckCommon & { readonly type: string }>(
  definition: Definition,
  map: (selector: Selector) => Selector,
): Definition | HeartbeatCheck {
  const check = decodeCheck(definition);
  const { rule } = check;
  if (!rule || Array.isArray(rule.members)) return definition;
  const members = completeMembers(map(rule.members));
  return encodeCheck({ ...(check as CompositeCheck), rule: { ...rule, members } });
}

function describeMembers(members: CompositeRule['members']): string {
  if (Array.isArray(members)) {
    const more = members.length - MAX_NAMED;
    return members.slice(0, MAX_NAMED).join(', ') + (more > 0 ? ` and ${more} more` : '');
  }
  const { monitors, groups, labels = {} } = members;
  return [
    'the monitors',
    ...(monitors ? [`named ${monitors.join(' or ')}`] : []),
    ...(groups ? [`in ${groups.join(' or ')}`] : []),
    ...Object.entries(labels).map(([name, value]) => `with ${name}=${value}`),
  ].join(' ');
}

export const COMPOSITE = checkKind('composite', {
  label: 'Composite',
  hint: 'several monitors as one',
  // No agent runs it, so none has to announce it.
  since: '0.1.0',
  isPushed: true,
  target: null,
  schemes: [],
  input: { members: Members, downWhen: DownWhen },
  definition: HeartbeatCheck,
  subjects: [],
  uses: [],
  // Its members have confirmed their states, and each change opens a round. The interval only extends its timeline.
  fixed: {
    interval: '1m',
    timeout: '10s',
    retries: 0,
    mode: 'all',
    confirm: { rounds: 1, after: 0 },
    recover: { rounds: 1 },
    partial: 'show',
    degradedAfter: undefined,
    assertions: undefined,
  },
  complete(input, { common }) {
    refuseFields(input, ['url', 'host', 'port'], 'is not used by composite: give `members`');
    const rule = {
      members: completeMembers(input.members),
      downWhen: completeDownWhen(input.downWhen),
    };
    requireReachable(rule);
    return encodeCheck({ type: 'composite', ...common, rule });
  },
  written: (definition) => ({ ...decodeCheck(definition).rule }),
  describeTarget(definition) {
    const { rule } = decodeCheck(definition);
    if (!rule) return 'composite';
    const verb = rule.downWhen === 'any' || rule.downWhen === 1 ? 'is' : 'are';
    return `composite of ${describeMembers(rule.members)} (down when ${rule.downWhen} ${verb})`;
  },
});
