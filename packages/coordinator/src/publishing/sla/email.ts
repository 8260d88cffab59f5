/** Mails reports: each month, or on request. Every recipient gets a separate email. */
import {
  formatTimestamp,
  TrustMonitorError,
  type ReportEmail,
  type ReportEmailOutcome,
} from '@trustmonitor/protocol';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { renderPdf } from '../documents/pdf/render.ts';
import { writeLetter } from '../documents/report/letter.ts';
import { loadReport, type DocumentChoice, type DocumentDeps } from '../documents/report/load.ts';
import { errorText } from '../../platform/runtime/errors.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import { requireEmailChannel } from '../../platform/store/channels.ts';
import { selectReport, type StoredReport } from '../reports/reports-table.ts';
import {
  presentationOf,
  signAll,
  type Selection,
  type SelectionDeps,
} from '../reports/selection.ts';
import type { ReportDelivery } from './deliveries-table.ts';
import { sendInTurn, type MailDeps } from '../../recipients/channels/mail/turn.ts';
import type { Mail } from '../../recipients/channels/send-mail.ts';

/** For all the mails of one request, whose user is waiting. */
const REQUEST_MS = 120_000;

async function prepareLetter(
  deps: DocumentDeps,
  choice: DocumentChoice,
  reports: readonly StoredReport[],
) {
  const report = await loadReport(deps, choice, reports);
  return writeLetter(report, await renderPdf(report), deps.keyRings.root);
}

export async function writeReportMail(
  { key, name, monitors, parts, chosenAt, from, to, recipient, presentation }: ReportDelivery,
  deps: DocumentDeps,
): Promise<Mail> {
  const period = { fromMs: from.getTime(), toMs: to.getTime() };
  const reports: StoredReport[] = [];
  for (const part of parts ?? monitors.map((monitor) => ({ monitor, period }))) {
    const report = await selectReport(deps.database, part.monitor, part.period);
    if (report === null) throw new TrustMonitorError('internal', 'the report is not stored');
    reports.push(report);
  }
  const letter = await prepareLetter(
    deps,
    {
      group: name,
      period,
      presentation: presentationOf(presentation),
      ...(parts === null && { chosenAtMs: chosenAt.getTime() }),
    },
    reports,
  );
  const digests = reports.map(({ digest }) => digest);
  const id = name === null ? digests.join() : digestOfState({ key, digests });
  return { to: recipient, letter, id };
}

/** Nothing is retried, because the caller sees each outcome. */
export async function emailReportsNow(
  selection: Selection,
  { channel, to }: ReportEmail,
  actor: Actor,
  deps: DocumentDeps & MailDeps & SelectionDeps,
): Promise<ReportEmailOutcome[]> {
  const { group, monitors, period } = selection;
  await requireEmailChannel(deps.database, channel, '/email/channel');
  const letter = await prepareLetter(deps, selection, await signAll(selection, actor, deps));
  const signal = AbortSignal.timeout(REQUEST_MS);
  const outcomes: ReportEmailOutcome[] = [];
  for (const recipient of to) {
    const write = () => ({ to: recipient, letter });
    const sent = sendInTurn(deps, channel, { priority: 'requested', signal }, write);
    outcomes.push({ recipient, error: await sent.then(() => null, errorText) });
  }
  const recipients = outcomes.flatMap(({ recipient, error }) => (error === null ? recipient : []));
  if (recipients.length === 0) return outcomes;
  await insertAudit(deps.database, {
    actor,
    action: 'report.emailed',
    subject: group ?? monitors.map(({ monitor }) => monitor).join(),
    detail: {
      from: formatTimestamp(period.fromMs),
      to: formatTimestamp(period.toMs),
      recipients,
    },
  });
  return outcomes;
}
