/** Tells the coordinator which probes are overdue, so that it need not read that from silence. */
import { MAX_OVERDUE_PROBES, type OverdueProbe } from '@trustmonitor/protocol';
import { issuedAtOf, type AdmittedJob } from './admit.ts';

/** The probes of a server that hangs become overdue one after another, and share a message. */
const GATHER_MS = 20;

export class OverdueProbes {
  readonly #send: (probes: readonly OverdueProbe[]) => void;
  readonly #timers = new Map<string, NodeJS.Timeout>();
  readonly #unsent: OverdueProbe[] = [];

  constructor(send: (probes: readonly OverdueProbe[]) => void) {
    this.#send = send;
  }

  /** Reports the job unless `noteDone` comes in time. Its wait for a free worker counts too. */
  watch(job: AdmittedJob, now: number): void {
    const { monitor, round, overdueAfterMs } = job;
    if (overdueAfterMs === undefined) return;
    const waitMs = Math.max(0, issuedAtOf(job) + overdueAfterMs - now);
    this.#timers.set(round, setTimeout(() => this.#report({ monitor, round }), waitMs).unref());
  }

  noteDone({ round }: Pick<AdmittedJob, 'round'>): void {
    clearTimeout(this.#timers.get(round));
    this.#timers.delete(round);
  }

  #report(probe: OverdueProbe): void {
    this.#timers.delete(probe.round);
    if (this.#unsent.push(probe) === 1) setTimeout(() => this.#flush(), GATHER_MS).unref();
  }

  #flush(): void {
    while (this.#unsent.length > 0) this.#send(this.#unsent.splice(0, MAX_OVERDUE_PROBES));
  }
}
