/** The list of checks, and the types of a verification's options and result. */
import {
  TrustMonitorError,
  type IncidentStatement,
  type UptimeStatement,
  type KeyRingEvidence,
  type RootFile,
} from '@trustmonitor/protocol';
import type { SignatureVerifier } from '../ed25519/types.ts';
import type { BoundedIncident } from '../uptime/bounds.ts';
import type { Grade } from './grade.ts';
import type { ReportedFinding } from './findings.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';

/** Every check, in the order in which they are made; `docs/evidence.md` lists the same. */
export const CHECKS = {
  'bundle.format': 'The file is an evidence file, within the limits',
  'keyring.chain': 'The key rings form an unbroken signed chain from the pinned root',
  'keyring.witnessed': 'Each key ring was cosigned by the witnesses of the one before it',
  'record.signature': 'Each record is signed by a report key of the key ring that it names',
  'keyring.expiry': 'That key ring was in force when the record was made',
  'record.chain': 'The records form one incident, in order and with none missing',
  'record.subject': 'The check definition matches the records',
  'record.times': 'The times of rounds, results and records are consistent',
  'votes.complete': 'Each recorded vote has its inclusion proof, and none is left over',
  'votes.signature': 'Each batch of results is signed by a vote key of the key ring',
  'votes.inclusion': 'Each vote is in its batch at the recorded position',
  'votes.binding': 'Each vote matches the recorded agent, check and round',
  'votes.freshness': "Each vote falls within its round by its agent's clock",
  'votes.distinct': 'No agent and no region votes twice in a round',
  'members.groups': 'Regions and voting groups are those of the key ring',
  'votes.vouched': 'No verdict rests on agents that only the coordinator vouches for',
  'quorum.verdict': 'Recomputing the verdict from the votes gives the recorded one',
  'log.inclusion': 'The record is in the log',
  'log.places': 'Earlier records, and documents signed by keys revoked since, are in the log',
  'log.signature': 'The log signed the checkpoint that includes it',
  'keyring.revocation': 'No key was revoked before the record was logged',
  'witness.policy': 'Enough witnesses cosigned the checkpoint',
  'time.bracket': "The recorded times agree with the witnesses' times",
  'time.opened': 'Witnesses saw the incident soon after its recorded start',
} as const;

/** The checks of an uptime report, in order. Those of each incident in it are made in `report.incidents`. */
export const REPORT_CHECKS = {
  'report.format': 'The file is an uptime report, within the limits',
  'keyring.chain': CHECKS['keyring.chain'],
  'keyring.witnessed': CHECKS['keyring.witnessed'],
  'report.signature': 'The report is signed by a report key of the key ring that it names',
  'keyring.expiry': CHECKS['keyring.expiry'],
  'report.incidents': "The file proves exactly the report's incidents, each as its own file would",
  'report.maintenance': 'Excluded maintenance was announced for this monitor and logged in advance',
  'report.history': 'The revisions of the period are all listed, as they were logged',
  'report.figure': 'No proven downtime is left out, and recomputing gives the same figure',
  'log.inclusion': CHECKS['log.inclusion'],
  'log.signature': CHECKS['log.signature'],
  'keyring.revocation': CHECKS['keyring.revocation'],
  'witness.policy': CHECKS['witness.policy'],
  'time.bracket': CHECKS['time.bracket'],
} as const;

/** Run last, if the file has data for them or the reader requires them. */
export const FURTHER_CHECKS = {
  'time.bounds': 'Votes and witnesses bound every time that the duration depends on',
  'record.rule': 'The rule that was applied had been logged beforehand',
  'time.authority': 'A pinned authority time-stamped it soon after it was recorded',
  'keyring.strict': "It was made under the reader's strict rules, or proves that it is older",
  'time.future': "Nothing in it is dated in the reader's future",
} as const;

export type CheckCode =
  | keyof typeof CHECKS
  | keyof typeof REPORT_CHECKS
  | keyof typeof FURTHER_CHECKS;

export interface CheckResult {
  readonly code: CheckCode;
  readonly ok: boolean;
  /** What was found, in a sentence. */
  readonly detail: string;
}

/** The file says nothing about later events. */
export interface AsOf {
  readonly at: string;
  /** Size of the checkpoint that witnesses saw then; null where `at` is the statement's own time. */
  readonly checkpoint: number | null;
}

export interface VerificationReport<S = IncidentStatement> {
  readonly passed: boolean;
  /** The input is not a bundle or report at all. */
  readonly malformed: boolean;
  /** The checks that ran, up to the first failure. */
  readonly checks: readonly CheckResult[];
  /** The newest record's statement, or the report's; null unless all checks pass. */
  readonly statement: S | null;
  /** Null unless all checks pass. */
  readonly asOf: AsOf | null;
  /** What the file is worth; null unless all checks pass. */
  readonly grade: Grade | null;
  /** SHA-256 of the whole file. */
  readonly bundleDigest: string;
  /** Diagnostics that may explain the incident. They never affect the verdict. */
  readonly findings?: readonly ReportedFinding[];
  /** The incident by the times that agents and witnesses allow; only for a bundle that passes. Show these. */
  readonly bounded?: BoundedIncident;
}

export interface UptimeVerification extends VerificationReport<UptimeStatement> {
  /** Least downtime that the report does not count. Show it with `corrected`. */
  readonly uncountedMs: number;
  /** Its incidents by the times that agents and witnesses allow; only for a report that passes. */
  readonly incidents?: readonly BoundedIncident[];
}

export interface VerifyOptions {
  readonly verifier: SignatureVerifier;
  /** The reader's clock, in ms since the epoch. With it, evidence of the future is refused. */
  readonly nowMs?: number;
  /** Trusts the log's signature without the required cosignatures. */
  readonly insecureIgnoreWitnesses?: boolean;
  /** The notice that excluded maintenance needs. Default: 0. */
  readonly minNoticeMs?: number;
  /** Refuse an incident whose rule is not shown to have been logged beforehand, or whose rounds outlast it. */
  readonly requireRule?: boolean;
  /** If set, evidence needs a time-stamp by one of them. */
  readonly authorities?: Authorities | undefined;
  /** The longest delay between a record and its time-stamp. Default: two hours. */
  readonly maxStampDelayMs?: number | undefined;
  /** A `KeyRingMemory`, for several files of one network. It changes no result. */
  readonly memory?: {
    recall(file: KeyRingEvidence, root: RootFile, options: VerifyOptions): KeyRingOutcome;
  };
}

/** Each returns what its check has found, or throws why it failed. */
export interface KeyRingOutcome {
  readonly chain: () => Checked<TrustedKeyRing>;
  readonly witnessed: () => Checked<Succession>;
}

/** Verifies an RFC 3161 token over `data`. Null where no pinned authority made it; throws for a forged one. */
export type Authorities = (
  token: Uint8Array,
  data: Uint8Array,
) => { readonly timeMs: number; readonly authority: string } | null;

/** When the previous witnesses saw each key ring. Nothing under it can be dated earlier. */
export interface Succession {
  /** Seconds since the epoch; 0 if no witness was required. */
  readonly seenS: (version: number) => number;
}

export interface VerifyContext extends VerifyOptions {
  readonly succession: Succession;
}

/** The limits of a verified bundle, shown with every result. */
export const NOT_PROVEN: readonly string[] = [
  'that the agents told the truth about what they saw',
  'what happened before, between and after the checks in the file: only the ends of an outage are checked',
  'that the operators of different regions or voting groups are different people',
  'that the coordinator asked every region it has, and kept every answer',
  'that the key rings in the file are the newest: a later one may have revoked a key',
];

/** The additional limits of a verified uptime report. */
export const TAKEN_ON_TRUST: readonly string[] = [
  'how the time is divided into up, degraded, partial, down, unknown and unmeasured, but for the limits ' +
    "that incidents set: that is the coordinator's word (the results behind it are logged in batches)",
  'that no incident is left out: the file cannot show that, and an audit of the log can ' +
    '(`trustmonitor log audit`, check `report.complete`)',
  'that no revision at the end of the period is left out, which an audit of the whole log shows',
  'the drains, the number of checks, and the words for how a check changed',
  "the SLA's terms: compare them with your contract",
  'that a window of maintenance was not ended earlier than the file says: the same audit looks for that',
];

/** Prefixes the detail of a vacuous check. */
const NOTHING = 'nothing was checked: ';

export const nothingChecked = (why: string): string => `${NOTHING}${why}`;

/** Whether a check passed only because there was nothing to check. */
export const wasVacuous = ({ ok, detail }: CheckResult): boolean =>
  ok && detail.startsWith(NOTHING);

/** A passed check's detail, and its value for later checks. */
export interface Checked<T> {
  readonly value: T;
  readonly detail: string;
}

export const checked = <T>(value: T, detail: string): Checked<T> => ({ value, detail });

/** Thrown by a check that fails; the message is the report's detail. */
export class CheckFailed extends Error {}

/** Aborts the verification after a failure has been recorded. */
export class Stopped extends Error {}

/** Runs checks and records their results. */
export class Checklist {
  readonly results: CheckResult[] = [];

  /** Records checks that do not apply. */
  skip(why: string, ...codes: readonly CheckCode[]): void {
    for (const code of codes) this.run(code, () => checked(null, nothingChecked(why)));
  }

  /** Returns the check's value. Throws `Stopped` if it fails. */
  run<T>(code: CheckCode, check: () => Checked<T>): T {
    let found: Checked<T>;
    try {
      found = check();
    } catch (cause) {
      this.results.push({ code, ok: false, detail: printable(detailOf(cause)) });
      throw new Stopped(code, { cause });
    }
    this.results.push({ code, ok: true, detail: printable(found.detail) });
    return found.value;
  }
}

const MAX_DETAIL = 400;
/** Control characters and bidirectional overrides. */
const UNPRINTABLE = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;

/** Details quote untrusted input, and are shown on terminals and pages. */
export const printable = (detail: string): string =>
  detail.replace(UNPRINTABLE, '\ufffd').slice(0, MAX_DETAIL);

function detailOf(cause: unknown): string {
  if (cause instanceof CheckFailed) return cause.message;
  if (cause instanceof TrustMonitorError) return `${cause.message} (${cause.code})`;
  return `the check could not be made: ${String(cause)}`;
}
