/** What a monitor's vendor admitted, for a claim of credits. */
import { digestOf, type Span } from '@trustmonitor/evidence';
import type { Queryable } from '../../../platform/store/database.ts';
import { compareWithVendor } from '../../reports/vendor.ts';
import type { AppendixSection, ReportedFile } from './model.ts';

const BASIS =
  'Both files hold the signed votes of their incidents. Delays and degradations come from the ' +
  "operator's timelines. A delay runs from the first failing check to the first reading that shows " +
  'the outage, so the vendor may have posted up to one check interval earlier. Announced ' +
  'maintenance is not an admission; an outage reported within an hour after the end is one.';

export async function describeVendor(
  db: Queryable,
  monitor: string,
  vendor: ReportedFile,
  period: Span,
): Promise<AppendixSection> {
  return {
    heading: 'What the vendor reported',
    isOpen: true,
    rows: [
      ...(await compareWithVendor(db, monitor, vendor.monitor, period)),
      ['Basis', BASIS],
      ["Vendor's side", `Signed in the attached file ${vendor.name}.json`],
      ['SHA-256 of that file', digestOf(vendor.bytes)],
    ],
  };
}
