/** Allows cross-origin requests (`TM_CORS_ORIGINS`) with a token, but never with a session cookie. */
import cors from '@fastify/cors';
import type { FastifyInstance } from 'fastify';
import { HEADERS } from './openapi/headers.ts';

/** Must run before authentication: a preflight request carries no token. */
export async function allowOrigins(
  app: FastifyInstance,
  origins: readonly string[],
): Promise<void> {
  if (origins.length === 0) return;
  await app.register(cors, {
    origin: [...origins],
    methods: ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'],
    exposedHeaders: Object.keys(HEADERS),
    credentials: false,
    maxAge: 600,
  });
}
