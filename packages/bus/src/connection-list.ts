/** Lists the connections of the network's account, as reported by the servers (CONNZ). */
import { randomUUID } from 'node:crypto';
import { inboxPrefix } from '@trustmonitor/protocol';
import type { Bus } from './reconnecting-connection.ts';

/** Every account may ask about itself, and every server of a cluster answers. */
export const CONNECTION_LIST_SUBJECT = '$SYS.REQ.ACCOUNT.PING.CONNZ';
const QUERY = new TextEncoder().encode(JSON.stringify({ auth: true, limit: 65_536 }));

export interface BrokerConnection {
  readonly nkey: string;
  /** From its credential: the client cannot choose it. */
  readonly name: string;
  readonly isLeaf: boolean;
  readonly expiresAtMs: number;
}

/**
 * Returns a function that asks the servers. `onListed` gets each server's connections whose credentials expire,
 * however late it answers, and the time by its clock (NaN if it gave none).
 */
export function connectionLister(
  bus: Bus,
  client: string,
  onListed: (connections: readonly BrokerConnection[], serverMs: number) => void,
): () => void {
  const inbox = `${inboxPrefix(client)}.${randomUUID()}`;
  bus.subscribe(inbox, ({ data }) => {
    const report: Report | null = objectIn(data);
    onListed(connectionsIn(report), Date.parse(report?.data?.now ?? ''));
  });
  return () => void bus.publish(CONNECTION_LIST_SUBJECT, QUERY, inbox);
}

interface Report {
  readonly data?: {
    readonly now?: string;
    readonly connections?: readonly { kind?: string; jwt?: string }[];
  };
}

interface Claims {
  readonly sub?: unknown;
  readonly name?: unknown;
  readonly exp?: unknown;
}

function connectionsIn(report: Report | null): BrokerConnection[] {
  return (report?.data?.connections ?? []).flatMap(({ kind, jwt = '' }) => {
    // The server has checked the signature before it put the client into the account.
    const claims: Claims | null = objectIn(Buffer.from(jwt.split('.')[1] ?? '', 'base64url'));
    const { sub, name, exp } = claims ?? {};
    if (typeof sub !== 'string' || typeof name !== 'string' || typeof exp !== 'number') return [];
    return [{ nkey: sub, name, isLeaf: kind === 'Leafnode', expiresAtMs: exp * 1_000 }];
  });
}

function objectIn(bytes: Uint8Array): object | null {
  try {
    return JSON.parse(new TextDecoder().decode(bytes)) as object | null;
  } catch {
    return null;
  }
}
