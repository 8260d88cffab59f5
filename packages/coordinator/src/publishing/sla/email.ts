/** Mails one monthly report to one recipient. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { writeReport } from '../../alerting/messages/kinds/report.ts';
import { renderPdf } from '../pdf/pdf.ts';
import { reportDocument } from '../pdf/report.ts';
import { reportFileOf } from '../reports/signed-report.ts';
import { selectReport } from '../reports/reports-table.ts';
import type { ReportDelivery } from './deliveries-table.ts';
import { sendMail } from '../../alerting/channels/send-mail.ts';

interface EmailDeps {
  readonly database: Queryable;
  readonly keyRings: KeyRings;
  readonly secretBox: SecretBox;
}

/** Throws unless the server accepts the mail. The error message is safe to show. */
export async function emailReport(
  { monitor, from, to, recipient, channel: id }: ReportDelivery,
  { database, keyRings, secretBox }: EmailDeps,
): Promise<void> {
  const report = await selectReport(database, monitor, {
    fromMs: from.getTime(),
    toMs: to.getTime(),
  });
  if (report === null) throw new TrustMonitorError('internal', 'the report is not stored');
  const document = reportDocument(await reportFileOf(database, report, keyRings), keyRings.root);
  const letter = writeReport(document, await renderPdf(document));
  await sendMail({ database, secretBox }, id, { to: recipient, letter, id: report.digest });
}
