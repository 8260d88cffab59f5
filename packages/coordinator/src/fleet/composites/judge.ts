/** Derives a composite's vote from its members. The text goes into the signed result. Pure. */
import { MEMBERS_FINDING, tallyMembers, type ResultV2 } from '@trustmonitor/protocol';
import { listSome } from '../../platform/runtime/text.ts';
import type { CountedComposite, CountedMember } from '../../platform/store/composites.ts';

type Judgement = Pick<ResultV2, 'outcome' | 'failure' | 'warnings' | 'findings' | 'durationMs'>;

/** The limits of a result's warning, and of a finding's values. */
const MAX_DETAIL = 300;
const MAX_INCIDENTS = 32;

const UP: Judgement = { outcome: 'up', failure: null, warnings: [], durationMs: 0 };

export function judgeComposite({
  rule,
  members,
  stored,
}: Omit<CountedComposite, 'monitor'>): Judgement {
  const { verdict, summary } = tallyMembers(rule, members);
  if (verdict === 'up') return UP;
  const impaired = members.filter(({ state }) => state !== 'up');
  if (verdict === 'degraded') {
    // Any duration makes it slow, which is how verifiers know `degraded`.
    const warnings = [{ code: 'members_impaired', detail: describe(summary, impaired) }];
    return { ...UP, durationMs: 1, warnings };
  }
  if (verdict === 'unknown') {
    // A new composite waits for its members' first checks, as a heartbeat does for its first ping.
    const isNew = (stored?.verdict ?? null) === null;
    const waits =
      isNew && impaired.length > 0 && impaired.every(({ state }) => state === 'pending');
    const failure = {
      class: 'members_unknown',
      attribution: 'self',
      detail: describe(summary, impaired),
    } as const;
    return { ...UP, outcome: 'abstain', failure: waits ? null : failure };
  }
  const down = members.filter(({ state }) => state === 'down');
  const detail = describe(`${down.length} of ${members.length} down`, down);
  const linked = down.filter(({ openIncident }) => openIncident !== null).slice(0, MAX_INCIDENTS);
  const values = {
    monitors: linked.map(({ id }) => id),
    incidents: linked.flatMap(({ openIncident }) => openIncident ?? []),
  };
  return {
    ...UP,
    outcome: 'down',
    failure: { class: 'members_down', attribution: 'target', detail },
    findings: [{ code: MEMBERS_FINDING, detail, values }],
  };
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
