/** Lets a list answer with a CSV file. */
import { CSV_MEDIA_TYPE, formatCsvTable, type CsvColumns } from '@trustmonitor/protocol';
import type { FastifyReply } from 'fastify';
import Type, { type TSchema } from 'typebox';

export const FormatQuery = {
  format: Type.Optional(Type.Enum(['json', 'csv'], { description: 'Default: `json`.' })),
};

export const jsonOrCsv = <T extends TSchema>(schema: T) => ({
  description: 'JSON; or, with `format=csv`, its entries as a file',
  content: { 'application/json': { schema }, [CSV_MEDIA_TYPE]: { schema: Type.Unknown() } },
});

export function sendCsv<Row>(
  reply: FastifyReply,
  name: string,
  columns: CsvColumns<Row>,
  rows: readonly Row[],
): FastifyReply {
  return reply
    .type(`${CSV_MEDIA_TYPE}; charset=utf-8`)
    .header('content-disposition', `attachment; filename="${name}.csv"`)
    .send(Buffer.from(formatCsvTable(columns, rows)));
}
