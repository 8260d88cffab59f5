/** Errors as a short page: all below `/status`, whose visitors know nothing of the API, and wrong addresses elsewhere. */
import type { Problem } from '@trustmonitor/protocol';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { hash } from 'node:crypto';
import { markup, type Markup } from '../../platform/runtime/markup.ts';
import { secured } from './browser.ts';

const STYLE = markup`body{max-width:32rem;margin:20vh auto 0;padding:0 1.25rem;font:16px/1.5 system-ui,sans-serif}h1{font-size:1.5rem}`;
const POLICY = `default-src 'none'; style-src 'sha256-${hash('sha256', STYLE.text, 'base64')}'; frame-ancestors 'none'`;

/** Programs keep their problem details: they ask for JSON, by the file's name or in `Accept`. */
export function isVisit({ url, headers: { accept = '' } }: FastifyRequest): boolean {
  const [path = ''] = url.split('?');
  if (!/^\/status(?:\/|$)/.test(path)) return false;
  return accept.includes('text/html') || !(accept.includes('json') || path.endsWith('.json'));
}

/** A browser at an address outside the API that has nothing. The overview is missing only if it was not built, which the problem says. */
export function isLost({ method, url, headers }: FastifyRequest, { status }: Problem): boolean {
  const isBrowser = method === 'GET' && headers.accept?.includes('text/html') === true;
  return status === 404 && isBrowser && !/^\/(?:v1(?:[/?]|$)|\?|$)/.test(url);
}

function describe({ status }: Problem): readonly [heading: string, advice: string] {
  if (status === 429 || status >= 500)
    return ['This page is not available right now', 'Try again in a minute.'];
  if (status === 400 || status === 404)
    return ['Page not found', 'There is no status page at this address. Check it for typos.'];
  return ['This request was refused', 'Go back to the status page, and try again.'];
}

/** The same for a draft as for a page that does not exist. */
export function sendErrorPage(reply: FastifyReply, problem: Problem): FastifyReply {
  const [heading, advice] = describe(problem);
  return sendPage(reply.status(problem.status), heading, advice);
}

export function sendNotFoundPage(reply: FastifyReply): FastifyReply {
  const advice = markup`There is nothing at this address. Check it for typos, or <a href="${reply.request.basePath}/">open the overview</a>.`;
  return sendPage(reply.status(404), 'Page not found', advice);
}

function sendPage(reply: FastifyReply, heading: string, advice: string | Markup): FastifyReply {
  const { text } = markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${heading}</title>
<style>${STYLE}</style>
</head>
<body><main><h1>${heading}</h1><p>${advice}</p></main></body>
</html>
`;
  return secured(reply, POLICY).type('text/html; charset=utf-8').send(text);
}
