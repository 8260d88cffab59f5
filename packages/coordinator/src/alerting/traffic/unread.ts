/** Finds the stages whose requests are not counted. */
import { CANARY_STAGE, DEFAULT_STAGE } from '@trustmonitor/alerting';
import { STABLE_STAGE } from '@trustmonitor/protocol';
import type { StoredSource } from './sources-table.ts';

/** Agents report every ten seconds. */
const SILENT_AFTER_MS = 45_000;

export interface UnreadStage {
  readonly service: string;
  readonly stage: string;
  readonly why: string;
  /** Whether the service's totals are incomplete without it. A canary, or one of blue and green, may be stopped. */
  readonly isEssential: boolean;
}

/** An agent that falls silent beside others that read the same stage may have been scaled in. */
export function listUnread(sources: readonly StoredSource[], nowMs: number): UnreadStage[] {
  const stages = Map.groupBy(sources, ({ service, stage }) => `${service} ${stage}`);
  return [...stages.values()].flatMap((all) => {
    const reporting = all.filter(({ atMs }) => nowMs - atMs <= SILENT_AFTER_MS);
    const isSilent = reporting.length === 0;
    const unread = isSilent
      ? all.toSorted((a, b) => b.atMs - a.atMs)[0]
      : reporting.find(({ problem }) => problem !== null);
    if (unread === undefined) return [];
    const { service, stage, agent, problem } = unread;
    const why = isSilent
      ? `agent ${agent} has stopped reporting the stage ${stage} of ${service}`
      : `agent ${agent} cannot read the stage ${stage} of ${service} from ${problem ?? ''}`;
    const isOtherRead = sources.some(
      (one) =>
        one.service === service &&
        ![stage, CANARY_STAGE].includes(one.stage) &&
        one.problem === null &&
        nowMs - one.atMs <= SILENT_AFTER_MS,
    );
    const isMain = stage === STABLE_STAGE || stage === DEFAULT_STAGE;
    return [
      { service, stage, why, isEssential: isMain || (stage !== CANARY_STAGE && !isOtherRead) },
    ];
  });
}
