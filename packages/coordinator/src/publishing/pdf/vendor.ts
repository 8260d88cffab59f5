/** A monitor's report with its vendor's attached, for a claim of credits. */
import { digestOf, type Span } from '@trustmonitor/evidence';
import type { Queryable } from '../../platform/store/database.ts';
import { compareWithVendor } from '../reports/vendor.ts';
import type { Row } from './content.ts';
import type { ReportDocument } from './report.ts';

const BASIS =
  'Both files hold the signed votes of their incidents. Delays and degradations come from the ' +
  "operator's timelines. A delay runs from the first failing check to the first reading that shows " +
  'the outage, so the vendor may have posted up to one check interval earlier. Announced ' +
  'maintenance is no admission; an outage reported within an hour after the end is one.';

/** Outside a group, a second report is the vendor's: it becomes part of the first. */
export async function mergeVendor(
  db: Queryable,
  { group, period }: { readonly group: string | null; readonly period: Span },
  documents: readonly ReportDocument[],
): Promise<readonly ReportDocument[]> {
  const [own, vendor] = documents;
  if (group !== null || own === undefined || vendor === undefined) return documents;
  const { name, bytes } = vendor.evidence;
  const rows: Row[] = [
    ...(await compareWithVendor(db, own.monitor, vendor.monitor, period)),
    ['Basis', BASIS],
    ["Vendor's side", `trustmonitor verify ${name}.json --root root.json`],
    ['SHA-256 of that file', digestOf(bytes)],
  ];
  return [
    {
      ...own,
      sections: own.sections.toSpliced(1, 0, { heading: 'What the vendor reported', rows }),
      several: { name: own.evidence.name, others: [vendor.evidence] },
    },
  ];
}
