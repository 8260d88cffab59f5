/**
 * Signs a report for each month of each SLA, and emails it.
 *
 *     a month is over -> the report of each of its monitors is signed and logged, and one email is queued for each recipient
 *     an email is due -> offered to the mail queue
 *
 * Each step is stored before the next, and is idempotent across coordinators.
 */
import type { Logger } from 'pino';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import { SYSTEM } from '../../platform/store/audit.ts';
import type { ReportKey } from '../../core/keys/report-key.ts';
import { makeReport, type ReportingDeps } from '../reports/make-report.ts';
import {
  claimDelivery,
  recordDelivery,
  selectDueChannels,
  selectNextDelivery,
} from './deliveries-table.ts';
import type { MailQueue, WaitingMail } from '../../recipients/channels/mail/queue.ts';
import { writeReportMail } from './email.ts';
import { findExcess, selectMembers } from './members.ts';
import {
  closeMonth,
  selectNamedSlas,
  selectRunningSlas,
  updateSlaError,
  type StoredNamedSla,
  type StoredSla,
} from '../reports/sla-table.ts';
import { errorText } from '../../platform/runtime/errors.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { polled } from '../../platform/store/has-rows.ts';
import { ResultsAwaited } from '../reports/late-results.ts';

/** By then the last round of a day has closed, whatever its timeout and retries. */
const SETTLE_MS = 3_600_000;
/** Time for witnesses and time-stamping authorities, whose signatures go into the file. */
const SEND_AFTER_MS = 120_000;

interface ReporterDeps extends Omit<ReportingDeps, 'signer'> {
  readonly keyRings: KeyRings;
  readonly reportKey: Pick<ReportKey, 'inForce'>;
  readonly mail: MailQueue;
  readonly apiUrl: string;
  readonly log: Logger;
  readonly settled: Clock;
}

export class MonthlyReporter extends BackgroundJob<ReporterDeps> {
  protected readonly plan = { name: 'send-monthly-reports', everyMs: 60_000 };

  /** A failing monitor or recipient does not block the others. */
  async run(): Promise<void> {
    const { database, clock, mail, log } = this.deps;
    const [own, named, due] = await Promise.all([
      selectRunningSlas(polled(database)),
      selectNamedSlas(polled(database)),
      selectDueChannels(polled(database), clock()),
    ]);
    const slas = [...own, ...named];
    if (slas.length === 0 && due.length === 0) return;
    for (const sla of slas) {
      if (this.isStopping) return;
      await this.#advance(sla).catch((error: unknown) => {
        if (error instanceof ResultsAwaited) return undefined;
        log.error({ err: error, sla: sla.key }, 'cannot make a monthly report');
        return updateSlaError(database, sla.key, errorText(error));
      });
    }
    for (const channel of await selectDueChannels(polled(database), clock())) {
      const next = () => this.#findNext(channel);
      await mail.offer({ name: `reports through ${channel}`, channel, priority: 'news', next });
    }
  }

  async #findNext(channel: string): Promise<WaitingMail | null> {
    const { database, clock, apiUrl } = this.deps;
    const delivery = await selectNextDelivery(database, channel, clock());
    if (delivery === null) return null;
    const { key, recipient, dueAt, attempts } = delivery;
    return {
      id: `${key} ${recipient}`,
      sinceMs: dueAt.getTime(),
      failures: attempts,
      write: async () =>
        (await claimDelivery(database, delivery, clock()))
          ? writeReportMail(delivery, { ...this.deps, publicUrl: apiUrl })
          : null,
      record: (outcome) => recordDelivery(database, delivery, outcome, clock()),
    };
  }

  async #advance(sla: StoredSla | StoredNamedSla): Promise<void> {
    const { database, clock, settled, reportKey } = this.deps;
    const period = sla.next;
    if (period.toMs > settled() - SETTLE_MS) return;
    // Customers could not verify it.
    const { expires } = this.deps.keyRings.ring.document;
    if (Date.parse(expires) <= clock())
      throw new Error(
        `it waits for the key ring, which expired at ${expires}: run "trustmonitor keys renew"`,
      );
    const parts =
      'monitor' in sla ? [{ monitor: sla.monitor, period }] : await selectMembers(database, sla);
    const excess = findExcess(parts.length);
    if (excess !== null) throw excess;
    for (const part of parts) {
      if (this.isStopping) return;
      const request = { ...part, actor: SYSTEM };
      await makeReport(request, { ...this.deps, signer: reportKey.inForce() });
    }
    await closeMonth(database, sla, parts, clock() + SEND_AFTER_MS);
  }
}
