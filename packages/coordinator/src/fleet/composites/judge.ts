/** Derives a composite's vote from its members. The text goes into the signed result. Pure. */
import {
  DEGRADED_COMPOSITE_MS,
  MEMBERS_FINDING,
  sharesTeam,
  tallyMembers,
  type ResultV2,
} from '@trustmonitor/protocol';
import { listSome } from '../../platform/runtime/text.ts';
import type { CountedComposite, CountedMember } from '../../platform/store/composites.ts';

type Judgement = Pick<ResultV2, 'outcome' | 'failure' | 'warnings' | 'findings' | 'durationMs'>;

/** The limits of a result's warning, and of a finding's values. */
const MAX_DETAIL = 300;
const MAX_INCIDENTS = 32;

const UP: Judgement = { outcome: 'up', failure: null, warnings: [], durationMs: 0 };

export function judgeComposite(composite: CountedComposite): Judgement {
  const { monitor, rule, stored } = composite;
  const members = countMembers(composite);
  const { verdict, summary } = tallyMembers(rule, members);
  if (verdict === 'up') return UP;
  // A listed member may have moved to another team. It counts, but the composite's team must not see it.
  const isVisible = (member: CountedMember): boolean =>
    monitor.teams.length === 0 || sharesTeam(monitor, member);
  const impaired = members.filter(({ state }) => state !== 'up');
  if (verdict === 'degraded') {
    const warnings = [
      { code: 'members_impaired', detail: describe(summary, impaired.filter(isVisible)) },
    ];
    return { ...UP, durationMs: DEGRADED_COMPOSITE_MS, warnings };
  }
  if (verdict === 'unknown') {
    // A new composite waits for its members' first checks, as a heartbeat does for its first ping.
    const isNew = (stored?.verdict ?? null) === null;
    const waits =
      isNew && impaired.length > 0 && impaired.every(({ state }) => state === 'pending');
    const failure = {
      class: 'members_unknown',
      attribution: 'self',
      detail: describe(summary, impaired.filter(isVisible)),
    } as const;
    return { ...UP, outcome: 'abstain', failure: waits ? null : failure };
  }
  const down = members.filter(({ state }) => state === 'down');
  const named = down.filter(isVisible);
  const detail = describe(`${down.length} of ${members.length} down`, named);
  const linked = named.filter(({ openIncident }) => openIncident !== null).slice(0, MAX_INCIDENTS);
  const values = {
    monitors: linked.map(({ id }) => id),
    incidents: linked.flatMap(({ openIncident }) => openIncident ?? []),
  };
  return {
    ...UP,
    outcome: 'down',
    failure: { class: 'members_down', attribution: 'target', detail },
    ...(linked.length > 0 && { findings: [{ code: MEMBERS_FINDING, detail, values }] }),
  };
}

/** An outage lasts while any region still sees too many members down, although others reach them again. */
function countMembers({ rule, members, stored }: CountedComposite): readonly CountedMember[] {
  const isDown = (some: readonly CountedMember[]): boolean =>
    tallyMembers(rule, some).verdict === 'down';
  if (stored?.isDown !== true || isDown(members)) return members;
  const seenFrom = (region: string): CountedMember[] =>
    members.map((one) =>
      one.enabled && one.regionsDown.includes(region) ? { ...one, state: 'down' } : one,
    );
  return (
    [...new Set(members.flatMap(({ regionsDown }) => regionsDown))].map(seenFrom).find(isDown) ??
    members
  );
}

/** With as many names as fit. */
function describe(summary: string, members: readonly CountedMember[]): string {
  const names = members.map(({ name }) => name);
  for (let count = Math.min(names.length, MAX_INCIDENTS); count > 0; count--) {
    const text = `${summary}: ${listSome(names, count)}`;
    if (text.length <= MAX_DETAIL) return text;
  }
  return summary;
}
