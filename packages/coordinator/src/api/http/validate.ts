/** Builds a request validator from a route's schema. */
import { TrustMonitorError, inputParserOf } from '@trustmonitor/protocol';
import type { TSchema } from 'typebox';
import { Value } from 'typebox/value';
import { requireStorable } from './storable.ts';

/** Query and path strings are coerced to the schema's types; bodies never are. */
export function validatorOf(schema: TSchema, httpPart: string | undefined) {
  const parser = inputParserOf(schema);
  return (value: unknown) => {
    try {
      // Fastify passes null for a missing body.
      if (httpPart === 'body' && value === null && !parser.check(null)) throw noBody();
      // Valid input skips `Convert`, which builds a regular expression per property on every call.
      const given =
        httpPart === 'body' || parser.check(value) ? value : Value.Convert(schema, value);
      requireStorable(given);
      return { value: parser.parse(given, httpPart ?? 'request') };
    } catch (error) {
      return { error: error as Error };
    }
  };
}

function noBody(): TrustMonitorError {
  return new TrustMonitorError('input.malformed', 'the request has no body', {
    hint: 'Send a JSON object with content-type: application/json.',
  });
}
