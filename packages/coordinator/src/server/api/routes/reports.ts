/** Signed reports of a monitor's uptime. */
import { mediaTypeIn, SIGSTORE_MEDIA_TYPE } from '@trustmonitor/evidence';
import {
  REPORT_MEDIA_TYPE,
  REPORT_MEDIA_TYPE_V2,
  REPORT_MEDIA_TYPE_V3,
  REPORT_MEDIA_TYPE_V4,
  Slug,
  Strict,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import type { TypeBoxTypeProvider } from '@fastify/type-provider-typebox';
import type { FastifyInstance } from 'fastify';
import Type from 'typebox';
import { reportDocument } from '../../../evidence/document/content.ts';
import { selectReport, selectReportedMonitor } from '../../../evidence/uptime/reports-table.ts';
import { makeReport } from '../../../evidence/uptime/make-report.ts';
import { requirePeriod } from '../../../evidence/uptime/period.ts';
import { reportFileOf } from '../../../evidence/uptime/report-file.ts';
import { cosignBundleOf } from '../../../evidence/sigstore/export.ts';
import type { ApiContext } from '../context.ts';
import { Instant, instantOf } from '../page.ts';
import { PDF_MEDIA_TYPE, sendPdf } from './send-pdf.ts';

const Path = Strict({ id: Slug });
const Query = Strict({
  from: Instant('Start of the period.'),
  to: Instant('End of the period, exclusive. It must be in the past.'),
  format: Type.Optional(Type.Enum(['json', 'pdf', 'cosign'])),
});

/** Its bytes are signed for, so it is sent as it was built; its schema is the verifier's. */
const FILE = {
  description: 'The report file',
  content: {
    [REPORT_MEDIA_TYPE]: { schema: Type.Unknown() },
    [REPORT_MEDIA_TYPE_V2]: { schema: Type.Unknown() },
    [REPORT_MEDIA_TYPE_V3]: { schema: Type.Unknown() },
    [REPORT_MEDIA_TYPE_V4]: { schema: Type.Unknown() },
    [SIGSTORE_MEDIA_TYPE]: { schema: Type.Unknown() },
    [PDF_MEDIA_TYPE]: { schema: Type.Unknown() },
  },
};

export function reportRoutes(instance: FastifyInstance, context: ApiContext): void {
  const app = instance.withTypeProvider<TypeBoxTypeProvider>();
  const { database, keyRings, transparency, settings, clock } = context;
  const parts = { ...context, network: settings.network, isLogged: transparency !== null };

  app.get(
    '/v1/monitors/:id/report',
    {
      config: { scope: 'incidents:read' },
      schema: {
        summary:
          'The signed uptime of a period: made, signed and logged when first asked for, and the ' +
          'same from then on. Checked offline by `trustmonitor verify`',
        tags: ['reports'],
        params: Path,
        querystring: Query,
        response: { 200: FILE },
      },
    },
    async ({ params: { id: monitor }, query, actor }, reply) => {
      const period = periodOf(query);
      const known = await selectReportedMonitor(database, monitor);
      if (known === null) {
        throw new TrustMonitorError('not_found', `there is no monitor ${monitor}`);
      }
      let report = await selectReport(database, monitor, period);
      if (report === null) {
        const { rawDays } = settings.retention;
        requirePeriod(period, { nowMs: clock(), rawDays, createdAtMs: known.createdAtMs });
        const request = { monitor, revision: known.revision, period, actor };
        report = await makeReport(request, { ...parts, signer: context.reportKey.inForce() });
      }
      if (query.format === 'cosign') {
        return reply
          .type(SIGSTORE_MEDIA_TYPE)
          .send(Buffer.from(await cosignBundleOf(report, context)));
      }
      const bytes = await reportFileOf(database, report, keyRings);
      if (query.format === 'pdf') return sendPdf(reply, reportDocument(bytes, keyRings.root));
      return reply
        .type(mediaTypeIn(bytes))
        .header('content-disposition', `attachment; filename="uptime-${monitor}.json"`)
        .send(Buffer.from(bytes));
    },
  );
}

function periodOf({ from, to }: { from: string; to: string }) {
  return { fromMs: msOf(from, '/from'), toMs: msOf(to, '/to') };
}

function msOf(text: string, pointer: string): number {
  const at = instantOf(text, pointer);
  if (at === null) throw new TrustMonitorError('input.invalid', `${pointer} is missing`);
  return at.getTime();
}
