/** Takes a composite's rules and members from the server, as far as its report and the log bear them out. */
import {
  checkDigest,
  openRule,
  periodIn,
  provesRevision,
  SignedVotes,
  type Composite,
  type CompositeMember,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  decodeCheck,
  HeartbeatCheck,
  parserOf,
  targetOf,
  TrustMonitorError,
  type CompositeLogResource,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import type { LogClient } from '@trustmonitor/cli-base/api/log-client';
import type { OpenedReport } from './open-reports.ts';

const checkParser = parserOf(HeartbeatCheck, 'message.malformed');

const unusable = (message: string): TrustMonitorError =>
  new TrustMonitorError('message.malformed', message);

/** Empty for any other monitor. The members have no votes yet. Throws `message.malformed` or `signature.invalid`. */
export async function openComposite(
  { report, isComposite }: OpenedReport,
  ring: TrustedKeyRing,
  client: LogClient,
): Promise<Composite> {
  if (!isComposite) return { rules: new Map(), members: [] };
  const log = await client.composite(report.monitor, report.from, report.to);
  if (new Set(log.members.map(({ monitor }) => monitor)).size < log.members.length)
    throw unusable('the server lists a member twice');
  // A rule counts only for the revisions that have its digest.
  const rules = log.checks.flatMap((text) => {
    const check = checkParser.parseJson(text, `the rule of ${report.monitor}`);
    const rule = decodeCheck(check).rule ?? null;
    return rule === null
      ? []
      : [[checkDigest(check), { ...rule, words: targetOf(check) }] as const];
  });
  return {
    rules: new Map(rules),
    members: log.members.map((member) => openMember(member, report, ring)),
  };
}

function openMember(
  { monitor, during, history, rules }: CompositeLogResource['members'][number],
  report: UptimePredicate,
  ring: TrustedKeyRing,
): CompositeMember {
  const logged = rules.map((proof) => openRule(proof, ring, nodeVerifier));
  const revisions = history.revisions.map((revision) =>
    logged.some((rule) => provesRevision(rule, revision, { ...report, monitor }))
      ? revision
      : { ...revision, rule: null },
  );
  return {
    monitor,
    during: during.map(periodIn),
    history: { ...history, revisions },
    votes: new SignedVotes(),
  };
}
