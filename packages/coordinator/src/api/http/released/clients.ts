/**
 * The command lines of 0.1.0 and 0.2.0 refuse unknown fields and values, so each gets only those of
 * its release (`pages/api-VERSION.json`). Later ones accept what they do not know.
 */
import { slugOf } from '@trustmonitor/protocol';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { readFileSync } from 'node:fs';
import { hideLaterJudgements } from './judgements.ts';
import { knownPart, type ApiShapes } from './shapes.ts';

const loaded = new Map<string, ApiShapes>();

/** Null for every other client. */
export function releaseOf({ headers }: FastifyRequest): string | null {
  if (headers['user-agent'] === 'trustmonitor') return '0.2.0';
  const takesProblems = headers.accept?.endsWith(', application/problem+json') === true;
  return headers['user-agent'] === undefined && takesProblems ? '0.1.0' : null;
}

function shapesOf(release: string): ApiShapes {
  const file = new URL(`../../../../pages/api-${release}.json`, import.meta.url);
  const shapes = loaded.get(release) ?? (JSON.parse(readFileSync(file, 'utf8')) as ApiShapes);
  loaded.set(release, shapes);
  return shapes;
}

export function supportReleasedCli(app: FastifyInstance): void {
  app.addHook('preSerialization', (request, { statusCode }, payload, done) => {
    // Problem details have the same form in all releases.
    const isProblem = statusCode >= 400 && request.routeOptions.url !== '/readyz';
    done(null, isProblem ? payload : (asReleased(request, payload) ?? payload));
  });
}

/** An answer or a streamed event as the client's release knows it; undefined if it cannot. */
export function asReleased(request: FastifyRequest, payload: unknown): unknown {
  const release = releaseOf(request);
  if (release === null) return hideLaterJudgements(request, payload);
  const { routes, shapes } = shapesOf(release);
  const answer = routes[`${request.method} ${request.routeOptions.url ?? ''}`]?.answer;
  // Dates and undefined fields take their form on the wire first.
  return answer === undefined
    ? payload
    : knownPart(JSON.parse(JSON.stringify(payload), asChannel), answer, shapes);
}

/**
 * They know only channels in a monitor's `alerts`. A person or a rotation is shown as a channel that
 * does not exist, so that a file which they export is refused instead of notifying nobody.
 */
function asChannel(key: string, value: unknown): unknown {
  return key === 'notify' && typeof value === 'string' && value.includes(':')
    ? slugOf(value)
    : value;
}
