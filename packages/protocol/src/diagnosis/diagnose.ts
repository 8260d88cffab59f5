/** All that the API shows about the health of the monitoring itself, for `doctor` and the console alike. */
import type { JoinTokenSummary } from '../api/enrolment.ts';
import type { GapResource } from '../api/gaps.ts';
import type { WitnessesResource } from '../api/log.ts';
import type { MonitorResource } from '../api/monitors.ts';
import type { NoticeResource } from '../api/notices.ts';
import type { BorrowedPlacesResource } from '../api/second-opinion.ts';
import type { MailShortfall } from '../resources/page-subscribers.ts';
import { backupFindings } from './backup.ts';
import { borrowedFindings } from './borrowed.ts';
import { browserFindings } from './browser.ts';
import { evidenceFindings } from './evidence.ts';
import { warn, type Finding } from './finding.ts';
import { gapFindings } from './gaps.ts';
import { jobFindings } from './jobs.ts';
import { linkFindings } from './links.ts';
import { examineNetwork, isCutOff, type NetworkSnapshot } from './network.ts';
import { unknownFindings } from './unknown-monitors.ts';
import { versionFindings } from './versions.ts';
import { examineWatching } from './watching.ts';
import { joinTokenFindings, witnessFindings } from './witnesses.ts';

/** Null where the server did not say. */
interface Answers extends NetworkSnapshot {
  readonly openNotices: readonly NoticeResource[] | null;
  readonly unknownMonitors: readonly MonitorResource[] | null;
  readonly borrowed: BorrowedPlacesResource | null;
  readonly gaps: readonly GapResource[] | null;
  readonly witnesses: WitnessesResource | null;
  readonly joinTokens: readonly JoinTokenSummary[] | null;
  readonly sharing: { readonly publicUrl: string } | null;
  readonly mail?: { readonly shortfalls: readonly MailShortfall[] } | null;
}

export function diagnose(answers: Answers): Finding[] {
  const { system, agents, borrowed, sharing } = answers;
  const notices = answers.openNotices ?? [];
  const witnesses = isCutOff(system) ? null : answers.witnesses;
  const isLogRefused = notices.some(({ topic }) => topic === 'log.refused');
  return [
    ...examineWatching(system.health, notices),
    ...gapFindings(answers.gaps ?? []),
    ...unknownFindings((answers.unknownMonitors ?? []).filter(({ enabled }) => enabled)),
    ...examineNetwork(answers),
    ...witnessFindings(witnesses, isLogRefused),
    ...joinTokenFindings(answers.joinTokens ?? []),
    ...linkFindings(sharing?.publicUrl),
    ...(answers.mail?.shortfalls ?? []).map(({ detail, advice }) =>
      warn('subscribers', detail, advice),
    ),
    ...jobFindings(system),
    ...browserFindings(agents ?? []),
    ...borrowedFindings(borrowed),
    ...evidenceFindings(system, Boolean(witnesses?.blockedBy)),
    ...backupFindings(system),
    ...versionFindings(system),
  ];
}
