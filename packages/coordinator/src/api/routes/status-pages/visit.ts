/** Parses and serves the forms of status pages. */
import { pagePath, type StatusPage } from '@trustmonitor/protocol';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { formDocument, type Form } from '../../../publishing/status-pages/render/forms.ts';
import { hostnameOf } from '../../http/public-address.ts';
import { secured } from '../../http/browser.ts';
import type { Router } from '../../http/context.ts';

export interface PagePath {
  Params: { id: string };
}

export function readForms(app: Router): void {
  app.addContentTypeParser(
    'application/x-www-form-urlencoded',
    { parseAs: 'string' },
    (_request, body, done) => done(null, new URLSearchParams(String(body))),
  );
  // Mail providers post this to unsubscribe (RFC 8058 section 3.2). The link says all that matters.
  app.addContentTypeParser('multipart/form-data', { parseAs: 'buffer' }, (_request, _body, done) =>
    done(null, new URLSearchParams()),
  );
}

export const formOf = ({ body }: FastifyRequest): URLSearchParams =>
  body instanceof URLSearchParams ? body : new URLSearchParams();

/** The path of the page, for redirects and cookies. */
export const homeOf = (request: FastifyRequest, page: StatusPage): string =>
  hostnameOf(request) === page.domain ? '/' : pagePath(page);

/** The same, for links in a document. */
export const homeLinkOf = (request: FastifyRequest, page: StatusPage): string =>
  request.basePath + homeOf(request, page);

export function sendForm(reply: FastifyReply, page: StatusPage, form: Form): FastifyReply {
  const { text, policy } = formDocument(page, homeLinkOf(reply.request, page), form);
  return secured(reply, policy)
    .header('cache-control', 'no-store')
    .type('text/html; charset=utf-8')
    .send(text);
}
