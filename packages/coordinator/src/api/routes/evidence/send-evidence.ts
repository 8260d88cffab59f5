/** Evidence downloads. Signed bytes are sent unchanged, and their schema is the verifier's. */
import { SIGSTORE_MEDIA_TYPE, mediaTypeIn } from '@trustmonitor/evidence';
import { WARNING_HEADER, type RootFile } from '@trustmonitor/protocol';
import Type from 'typebox';
import type { FastifyReply } from 'fastify';
import { warningAbout } from '../../../history/evidence/unverifiable.ts';
import { renderPdf, type Printable } from '../../../publishing/documents/pdf/render.ts';

const PDF_MEDIA_TYPE = 'application/pdf';

export const SMALL_QUERY = {
  small: Type.Optional(
    Type.Boolean({
      description: 'Has no effect: key rings are always in the small form.',
      deprecated: true,
    }),
  ),
};

export const PDF_RESPONSE = {
  description: 'PDF/A-3b',
  content: { [PDF_MEDIA_TYPE]: { schema: Type.Unknown() } },
};

export function evidenceResponse(description: string, mediaTypes: readonly string[]) {
  const types = [...mediaTypes, SIGSTORE_MEDIA_TYPE, PDF_MEDIA_TYPE];
  const content = Object.fromEntries(types.map((type) => [type, { schema: Type.Unknown() }]));
  return { description, content };
}

const attachment = (reply: FastifyReply, name: string) =>
  reply.header('content-disposition', `attachment; filename="${name}"`);

export async function sendBundle(
  reply: FastifyReply,
  bytes: Uint8Array,
  name: string,
  root: RootFile,
) {
  const warning = await warningAbout(bytes, root);
  if (warning !== null) reply.header(WARNING_HEADER, warning);
  return attachment(reply.type(mediaTypeIn(bytes)), `${name}.json`).send(Buffer.from(bytes));
}

export const sendSigstore = (reply: FastifyReply, bundle: string | Uint8Array) =>
  reply.type(SIGSTORE_MEDIA_TYPE).send(Buffer.from(bundle));

export async function sendPdf(reply: FastifyReply, document: Printable) {
  const pdf = await renderPdf(document);
  return attachment(reply.type(PDF_MEDIA_TYPE), `${document.name}.pdf`).send(pdf);
}
