/** The client address used by rate limits, bans and the audit log. */
import { isIP } from 'node:net';
import { clientName } from '@trustmonitor/alerting';
import type { FastifyRequest } from 'fastify';
import type { Actor } from '../../../platform/store/audit.ts';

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

export function mayBeBanned(address: string): boolean {
  return !LOOPBACK.test(address);
}
