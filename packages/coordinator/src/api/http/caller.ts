/** The client address used by rate limits, bans and the audit log. */
import { isIP } from 'node:net';
import { clientName } from '@trustmonitor/alerting';
import type { FastifyRequest } from 'fastify';
import { nameActor, type StoredToken } from '../../platform/accounts/tokens-table.ts';
import type { Actor } from '../../platform/store/audit.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** The results of `addressOf` and `subjectOf`, computed once per request. */
    address: string;
    addressSubject: string;
  }
}

/** Loopback is never banned: it is an operator or a local load balancer. */
const LOOPBACK = /^(?:127\.\d+\.\d+\.\d+|::1|::ffff:127\.\d+\.\d+\.\d+)$/;

/**
 * The address of the nearest hop that is not one of `TM_TRUSTED_PROXIES`: Fastify reads
 * `X-Forwarded-For` from its end, and only as far as those go. A proxy that forwards an invalid
 * address counts as the caller.
 */
export function addressOf({ ip, socket }: Pick<FastifyRequest, 'ip' | 'socket'>): string {
  return isIP(ip) === 0 ? (socket.remoteAddress ?? ip) : ip;
}

/** The key under which an address is counted and banned. */
export function subjectOf(address: string): string {
  return `address:${isIP(address) === 0 ? address : clientName(address)}`;
}

export function actorOf({ address, id }: FastifyRequest, name: string): Actor {
  return { name, address, requestId: id };
}

export function actorByToken(request: FastifyRequest, token: StoredToken): Actor {
  return { ...actorOf(request, nameActor(token)), token: token.id };
}

export function mayBeBanned(address: string): boolean {
  return !LOOPBACK.test(address);
}

/** By `clientName`. Such a client may be a proxy or a container's gateway, with every visitor behind it. */
const PRIVATE_CLIENT =
  /^(?:(?:10|127|192\.168|172\.(?:1[6-9]|2\d|3[01])|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\.|f[cd]..:|0:0:0:0:)/;

/**
 * The nearest public address, also behind a private proxy that is not trusted; null if there is none. A caller in a private
 * network can forge it, so it only suits a limit that has another behind it.
 */
export function guessPublicClient({
  address,
  headers,
}: Pick<FastifyRequest, 'address' | 'headers'>): string | null {
  const hops = [...(headers['x-forwarded-for']?.toString().split(',') ?? []), address];
  const clients = hops.map((hop) => hop.trim()).filter((hop) => isIP(hop) !== 0);
  return clients.map(clientName).findLast((client) => !PRIVATE_CLIENT.test(client)) ?? null;
}
