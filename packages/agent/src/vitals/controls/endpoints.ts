/** Asks an endpoint for a sign of life, always over a new connection: an open one says nothing about a full connection table. */
import { createSocket } from 'node:dgram';
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { get as httpGet } from 'node:http';
import { get as httpsGet } from 'node:https';
import { connect, createServer, isIP, type AddressInfo } from 'node:net';
import { OUTBOUND_HANDSHAKE, racing } from '@trustmonitor/outbound';
import { bare, type CanaryTarget } from '../../config.ts';
import { errnoOf, messageOf } from '../../errors.ts';
import { inTime, type Miss } from './control.ts';

/** How a connection failed. `unrouted`: it never left this machine. */
export type Symptom = 'silent' | 'refused' | 'unrouted';

export interface Unanswered extends Miss {
  readonly symptom: Symptom;
}

/** Null if the endpoint answered, and empty if it has no address to ask. Never rejects. */
type Answer = Promise<readonly Unanswered[] | null>;

export type AskEndpoint = (target: CanaryTarget, isOnWay: (address: string) => boolean) => Answer;

const SYMPTOMS: Readonly<Record<string, Symptom>> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'refused',
  ENETUNREACH: 'unrouted',
  EADDRNOTAVAIL: 'unrouted',
  EAFNOSUPPORT: 'unrouted',
};

export function locate(target: CanaryTarget): { readonly host: string; readonly port: number } {
  if (target.kind === 'tcp') return target;
  const { hostname, port, protocol } = new URL(target.url);
  return { host: bare(hostname), port: Number(port || (protocol.endsWith('s:') ? 443 : 80)) };
}

export function nameEndpoint(target: CanaryTarget): string {
  if (target.kind === 'http') return target.url;
  return `tcp://${isIP(target.host) === 6 ? `[${target.host}]` : target.host}:${target.port}`;
}

/** The system's lookups cannot be cancelled, and would pile up behind a silent name server. */
const lookups = new Map<string, Promise<LookupAddress[]>>();

function lookUpShared(host: string): Promise<LookupAddress[]> {
  const found =
    lookups.get(host) ?? lookup(host, { all: true }).finally(() => lookups.delete(host));
  lookups.set(host, found);
  return found;
}

/** Uses only the addresses that are on the way under test. Any HTTP response counts, whatever its status. */
export const askEndpoint: AskEndpoint = (target, isOnWay) =>
  inTime(async (signal) => {
    try {
      const all = await Promise.race([lookUpShared(locate(target).host), once(signal, 'abort')]);
      signal.throwIfAborted();
      const addresses = (all as LookupAddress[]).filter(({ address }) => isOnWay(address));
      if (addresses.length === 0) return [];
      await reach(target, addresses, signal);
      return null;
    } catch (error) {
      const reason = signal.aborted ? 'no answer in time' : (errnoOf(error) ?? messageOf(error));
      const detail = `${nameEndpoint(target)}: ${reason}`;
      return [{ detail, symptom: SYMPTOMS[reason] ?? 'silent' }];
    }
  });

function reach(target: CanaryTarget, addresses: LookupAddress[], signal: AbortSignal) {
  const { host, port } = locate(target);
  const options = { signal, ...racing(port, () => Promise.resolve(addresses)) };
  return new Promise<void>((resolve, reject) => {
    const end = (open: { destroy(): unknown }): void => {
      open.destroy();
      resolve();
    };
    if (target.kind === 'tcp') {
      const socket = connect({ host, port, ...options });
      socket.once('connect', () => end(socket)).on('error', reject);
      return;
    }
    const get = target.url.startsWith('https:') ? httpsGet : httpGet;
    get(target.url, { ...OUTBOUND_HANDSHAKE, agent: false, ...options }, end).on('error', reject);
  });
}

/** Whether this machine would send packets for the address anywhere. Connecting a UDP socket sends none. */
export async function hasRoute(address: string): Promise<boolean> {
  const socket = createSocket(isIP(address) === 6 ? 'udp6' : 'udp4');
  try {
    socket.connect(9, address);
    await once(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.close();
  }
}

/** Connects this machine to itself, which fails while its own connection table is full. */
export async function askOwnMachine(): Answer {
  const server = createServer((socket) => socket.destroy());
  try {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    return await askEndpoint({ kind: 'tcp', host: '127.0.0.1', port }, () => true);
  } catch {
    // Some sandboxes forbid listening.
    return [];
  } finally {
    server.close();
  }
}
