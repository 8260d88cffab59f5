/** Request bodies in JSON, and in JSON Merge Patch (RFC 7396). */
import { isTooDeep, parseJsonText } from '@trustmonitor/protocol';
import type { FastifyInstance } from 'fastify';

export function readJsonBodies(app: FastifyInstance): void {
  // It refuses keys that would become prototypes, but names no line.
  const parse = app.getDefaultJsonParser('error', 'error');
  const types = ['application/json', 'application/merge-patch+json'];
  app.addContentTypeParser<string>(types, { parseAs: 'string' }, (request, text, done) => {
    void parse(request, text, (error, value: unknown) => {
      if (error === null && !isTooDeep(value)) done(null, value);
      else done(explain(text) ?? error);
    });
  });
}

function explain(text: string): Error | null {
  try {
    parseJsonText(text.replace(/^\uFEFF/, ''), 'the body');
    return null;
  } catch (error) {
    return error as Error;
  }
}
