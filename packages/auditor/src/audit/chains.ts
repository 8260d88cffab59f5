/** The chains that run through the log: key rings, and records by incident. */
import { shortfallOf, type IncidentSteps } from '@trustmonitor/evidence';
import {
  findRestatement,
  readGapNote,
  type IncidentPredicate,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import { plural } from '@trustmonitor/cli-base/output/words';
import type { Findings } from './report.ts';

type RecordStep = IncidentPredicate['step'];

/** The steps allowed in each state. */
const AFTER: Readonly<Record<'nothing' | 'open' | 'resolved', readonly RecordStep[]>> = {
  nothing: ['open'],
  open: ['update', 'resolve', 'amend'],
  resolved: ['amend'],
};

interface IncidentHead {
  readonly monitor: string;
  readonly openedAt: string;
  /** Null while it is open. */
  readonly resolvedAt: string | null;
  /** The digest of its newest record. */
  readonly digest: string;
  /** Without their votes, to save memory. */
  readonly steps: IncidentSteps;
  /** The chains that it has replaced. */
  readonly former: readonly IncidentPredicate[];
}

const isReplaced = (head: IncidentHead, monitor: string): boolean =>
  head.monitor === monitor && readGapNote(head.steps.at(-1) ?? head.steps[0])?.kind === 'replaced';

/** Checks each incident's records in log order, and that reports include them. */
export class IncidentChains {
  readonly #findings: Findings;
  readonly #heads = new Map<string, IncidentHead>();
  /** Failures that a replaced chain confirmed after its new end. */
  readonly #moved: (Pick<IncidentPredicate, 'incident' | 'monitor'> & {
    index: number;
    at: string;
  })[] = [];
  /** By incident: the first signed failure that a new chain has begun after. */
  readonly #dropped = new Map<string, { readonly index: number; readonly at: string }>();
  #count = 0;
  #reports = 0;
  #replaced = 0;
  #policy: UptimePredicate['policy'] | null = null;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  add(index: number, digest: string, predicate: IncidentPredicate): void {
    const { incident, step, previous, monitor, openedAt, resolvedAt } = predicate;
    this.#count += 1;
    const known = this.#heads.get(incident);
    const replaces = known !== undefined && previous === null && isReplaced(known, monitor);
    const head = replaces ? undefined : known;
    const former = [...(known?.former ?? []), ...(replaces ? known.steps : [])];
    this.#replaced += Number(replaces);
    this.#checkReplacement(index, predicate, former);
    const before = head === undefined ? 'nothing' : head.resolvedAt !== null ? 'resolved' : 'open';
    if (previous !== (head?.digest ?? null)) {
      this.#fault(
        index,
        previous === null
          ? `a second beginning of incident ${incident}`
          : `the ${step} record of incident ${incident} follows one that is not before it in the log`,
      );
    } else if (!AFTER[before].includes(step)) {
      this.#fault(index, `the ${step} record of incident ${incident} comes after ${before}`);
    }
    const kept = { ...predicate, votes: [], ...(step !== 'amend' && { members: [] }) };
    const steps: IncidentSteps = head === undefined ? [kept] : [...head.steps, kept];
    this.#heads.set(incident, { monitor, openedAt, resolvedAt, digest, steps, former });
  }

  /** A composite's records are closed only when the results of a gap come, and then state its end. */
  findEnd(incident: string): string | null {
    const head = this.#heads.get(incident);
    return head === undefined ? null : (findRestatement(head.steps)?.to ?? head.resolvedAt);
  }

  /** Late results may move an end of an outage, but each failure that was signed must stay within an incident. */
  #checkReplacement(
    index: number,
    { incident, monitor, step, rounds, resolvedAt }: IncidentPredicate,
    former: readonly IncidentPredicate[],
  ): void {
    const failed = former.filter((one) => one.step === 'open' || one.step === 'update');
    const beganAt = rounds[0]?.openedAt ?? '';
    const [first = beganAt] = failed
      .flatMap((one) => one.rounds.map(({ openedAt }) => openedAt))
      .toSorted();
    if (step === 'open' && first < beganAt) this.#dropped.set(incident, { index, at: first });
    for (const one of failed) {
      const at = one.rounds.at(-1)?.openedAt ?? '';
      if (resolvedAt !== null && at > resolvedAt)
        this.#moved.push({ index, incident, monitor, at });
    }
  }

  #checkMoved(): void {
    const heads = [...this.#heads.values()];
    for (const { index, incident, monitor, at } of this.#moved) {
      const spansIt = (head: IncidentHead): boolean =>
        head.monitor === monitor &&
        (head.steps[0].rounds[0] ?? head).openedAt <= at &&
        at <= (head.resolvedAt ?? at);
      if (!heads.some(spansIt)) this.#faultLeftOut(index, incident);
    }
  }

  /** Returns the incidents whose newest chain has taken such a failure back, by a note or by its votes. */
  #checkDropped(): string[] {
    const declared: string[] = [];
    for (const [incident, { index, at }] of this.#dropped) {
      const steps = this.#heads.get(incident)?.steps ?? [];
      const starts = [findRestatement(steps)?.from, steps[0]?.rounds[0]?.openedAt];
      if (starts.some((from) => from !== undefined && from <= at))
        declared.push(`${incident} began at ${at}`);
      else
        this.#faultLeftOut(
          index,
          incident,
          ', which its operator has not declared by `log continue`',
        );
    }
    return declared;
  }

  #faultLeftOut(index: number, incident: string, more = ''): void {
    this.#fault(index, `the new records of incident ${incident} leave out a signed failure${more}`);
  }

  /**
   * A report must list the newest record of every earlier logged incident of its monitor and
   * period: the coordinator appends nothing between reading and reporting.
   */
  addReport(index: number, report: UptimePredicate): void {
    const { monitor, from, to, incidents } = report;
    this.#reports += 1;
    const newest = new Map(incidents.map((named) => [named.incident, named.records.at(-1)]));
    for (const [incident, head] of this.#heads) {
      const isWithin = head.openedAt < to && (head.resolvedAt === null || head.resolvedAt > from);
      if (head.monitor !== monitor || !isWithin || newest.get(incident) === head.digest) continue;
      // Verifiers would count a composite as down until its records end.
      if (!newest.has(incident) && typeof findRestatement(head.steps)?.to === 'string') continue;
      this.#findings.fault(
        'report.complete',
        newest.has(incident)
          ? `leaf ${index}: the report names incident ${incident} without its newest record`
          : `leaf ${index}: the report leaves out incident ${incident} of ${monitor}`,
      );
    }
    this.#checkDowntime(index, report);
  }

  #checkDowntime(index: number, report: UptimePredicate): void {
    const logged = report.incidents.flatMap(({ incident }) => {
      const head = this.#heads.get(incident);
      return head === undefined ? [] : [head.steps];
    });
    // A network that has counted proven downtime once cannot go back to an older policy.
    if (report.policy.downtime === 'proven-down') this.#policy = report.policy;
    const { fault } = shortfallOf({ ...report, policy: this.#policy ?? report.policy }, logged);
    if (fault === null) return;
    this.#findings.fault('report.complete', `leaf ${index}: the report ${fault}`);
  }

  finish(): void {
    this.#checkMoved();
    const again = this.#replaced === 0 ? '' : `; signed again with late results: ${this.#replaced}`;
    const declared = this.#checkDropped();
    const moved =
      declared.length === 0
        ? ''
        : `; moved past a signed failure, and declared: ${declared.join(', ')}`;
    const detail = `${this.#count} records of ${this.#heads.size} incidents${again}${moved}`;
    this.#findings.done('incident.chain', detail);
    const reports = plural(this.#reports, 'report');
    this.#findings.done('report.complete', `${reports}, each with all incidents logged before it`);
  }

  #fault(index: number, detail: string): void {
    this.#findings.fault('incident.chain', `leaf ${index}: ${detail}`);
  }
}

/** Checks that each verified key ring version is logged once, in order. */
export class LoggedRings {
  readonly #findings: Findings;
  /** Digests of the versions, from 1 on. */
  readonly #digests: readonly string[];
  #logged = 0;

  constructor(findings: Findings, digests: readonly string[]) {
    this.#findings = findings;
    this.#digests = digests;
  }

  add(index: number, digest: string): void {
    const version = this.#digests.indexOf(digest) + 1;
    if (version === 0) {
      this.#fault(`leaf ${index}: a key ring that the network does not publish`);
    } else if (version !== this.#logged + 1) {
      this.#fault(`leaf ${index}: version ${version} where ${this.#logged + 1} is next`);
    }
    this.#logged = Math.max(this.#logged, version);
  }

  finish(): void {
    if (this.#logged < this.#digests.length) {
      this.#fault(`version ${this.#logged + 1} is published and not logged`);
    }
    this.#findings.done('keyring.logged', `versions 1 to ${this.#digests.length}`);
  }

  #fault(detail: string): void {
    this.#findings.fault('keyring.logged', detail);
  }
}
