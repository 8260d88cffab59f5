/** Which server a check goes to, and how many requests it makes there. */
import { isIP } from 'node:net';
import {
  checkKindOf,
  readSignedType,
  serviceEndpointsOf,
  type CheckDefinition,
  type Result,
} from '@trustmonitor/protocol';
import { readHost } from '../private-targets.ts';

/** A name or an address, with the port. Two ports are two services, except that HTTP and HTTPS are one. */
export interface Endpoint {
  readonly host: string;
  readonly port: string;
}

export function readEndpoint(check: CheckDefinition): Endpoint | null {
  const host = readHost(check)?.replace(/^\[|\]$/g, '');
  if (host === undefined) return null;
  if ('url' in check) return { host, port: URL.parse(check.url)?.port ?? '' };
  const port = 'port' in check ? check.port : serviceEndpointsOf(check)[0]?.port;
  return { host, port: port === 80 || port === 443 ? '' : `${port ?? readSignedType(check)}` };
}

/** Also for a check of several steps, which begins at this one. */
export function readFirstEndpoint(check: CheckDefinition): Endpoint | null {
  const url = URL.parse(checkKindOf(check).urlsOf?.(check)[0] ?? '');
  return url === null
    ? readEndpoint(check)
    : { host: url.hostname.replace(/^\[|\]$/g, ''), port: url.port };
}

export const nameEndpoint = ({ host, port }: Endpoint): string => `${host} ${port}`;

export const isAddress = ({ host }: Endpoint): boolean => isIP(host) !== 0;

/** The lowest, so that a name with several addresses stays with one server. */
export function readAddress({ response }: Result): string | undefined {
  return response?.addresses.toSorted()[0] ?? response?.address ?? undefined;
}

/** Whether the check went to another address of the same name. Its success then says nothing about a refusal at this one. */
export function hasAvoided({ response }: Result, address: string | null = null): boolean {
  return (
    address !== null &&
    response?.address !== address &&
    response?.addresses.includes(address) === true
  );
}

/** Requests that a check has made: one for each redirect and step. */
export function countRequests(result: Result): number {
  const steps = result.v === 1 ? 1 : (result.steps?.length ?? 1);
  return steps + (result.response?.redirects.length ?? 0);
}
