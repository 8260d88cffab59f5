/** From the broker to the queue: parsed -> due -> admitted -> queued, or refused and counted. */
import { onDirectJob, onJob, onStandingJobs, type Bus, type OnMalformed } from '@trustmonitor/bus';
import type { ShortJob } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { limitLog } from '../log-limit.ts';
import type { NetworkClock } from '../vitals/clock.ts';
import { admit, type AdmittedJob, type OwnJob } from './admit.ts';
import type { Drained } from './drained.ts';
import { EarlyJobs, findWaitMs } from './early-jobs.ts';
import { createKnownChecks, type KnownChecks } from './known-checks.ts';
import { createSeenRounds } from './seen-rounds.ts';
import type { Repeats } from './repeats.ts';

export interface JobIntake {
  readonly bus: Bus;
  readonly network: string;
  readonly agent: string;
  readonly region: string;
  readonly clock: NetworkClock;
  /** The way into the queue. */
  readonly start: (job: AdmittedJob) => void;
  /** False while results cannot be spooled, which makes probing pointless. */
  readonly canReport: () => boolean;
  readonly attest: { endHold(round: string): void };
  /** Requests full jobs for these monitors. */
  readonly requestChecks: (monitors: readonly string[]) => void;
  readonly repeats: Pick<Repeats, 'take' | 'isCutOff' | 'noteContact' | 'stop'>;
  readonly sendKeepalive: () => void;
  /** A drained agent leaves its region's queue group. */
  readonly drained: Pick<Drained, 'follow'>;
  readonly log: Logger;
}

/** A completed short job has a definition that was verified when it was stored. */
const ALREADY_VERIFIED: Pick<KnownChecks, 'matches'> = { matches: () => true };

/** Takes jobs until stopped, except while drained. */
export function takeJobs(intake: JobIntake): { run(job: OwnJob): void; stop(): Promise<void> } {
  const { bus, network, region, clock } = intake;
  const limited = limitLog(intake.log);
  const seen = createSeenRounds();
  const known = createKnownChecks();
  const early = new EarlyJobs();

  function handle(job: OwnJob, checks: typeof ALREADY_VERIFIED): void {
    if (job.isRepeated !== true) noteContact(intake);
    const waitMs = findWaitMs(job, clock.coordinatorNow(job.coordinator));
    if (waitMs > 0) early.startAfter(waitMs, () => begin(job, checks));
    else begin(job, checks);
  }

  function begin(job: OwnJob, checks: typeof ALREADY_VERIFIED): void {
    if (job.unrecorded !== true && !intake.canReport()) {
      limited(
        'no_room',
        { round: job.round, monitor: job.monitor },
        'job dropped: the spool is full',
      );
      return;
    }
    const now = performance.now();
    const coordinatorNow = clock.coordinatorNow(job.coordinator);
    const admission = admit(job, { network, region, seen, checks, now, coordinatorNow });
    if (!admission.admitted) {
      const { refusal } = admission;
      // At half time a round asks its silent regions again, so every target that hangs causes repeats.
      const level = refusal === 'repeated' ? 'debug' : 'warn';
      limited(refusal, { refusal, round: job.round, monitor: job.monitor }, 'job refused', level);
    } else intake.start(admission.job);
  }

  function handleShort(jobs: readonly ShortJob[]): void {
    const missing: string[] = [];
    for (const short of jobs) {
      const job = known.complete(short);
      if (job === null) missing.push(short.monitor);
      else handle(job, ALREADY_VERIFIED);
    }
    if (missing.length > 0) intake.requestChecks(missing);
  }

  const refuse: OnMalformed = (subject, error) =>
    limited('malformed', { subject, code: error.code, reason: error.message }, 'job refused');
  const handleFull = (job: OwnJob): void =>
    job.endsHold === true ? intake.attest.endHold(job.round) : handle(job, known);
  const open = () => [
    onJob(bus, region, handleFull, refuse, handleShort),
    onDirectJob(bus, intake.agent, handleFull, refuse, handleShort),
    onStandingJobs(bus, intake.agent, (jobs) => intake.repeats.take(jobs), refuse),
  ];
  let isStopped = false;
  let subscriptions: ReturnType<typeof open> | null = null;
  const settle = (isDrained: boolean): void => {
    const isWanted = !isStopped && !isDrained;
    if (isWanted) subscriptions ??= open();
    else {
      for (const one of subscriptions ?? []) one.unsubscribe();
      subscriptions = null;
    }
  };
  intake.drained.follow(settle);
  return {
    run: handleFull,
    stop() {
      isStopped = true;
      settle(true);
      intake.repeats.stop();
      return early.started();
    },
  };
}

/** The coordinator must know that earlier results are coming before a vote of this agent can end an incident. */
function noteContact({ repeats, sendKeepalive }: JobIntake): void {
  if (repeats.isCutOff) sendKeepalive();
  repeats.noteContact();
}
