/**
 * A private region checks only the monitors that name it. The key ring says so, under the root's signature: a
 * coordinator that could make a region private could drop it from every quorum.
 */
import type { Member } from '../evidence-schemas/incident-record.ts';
import type { RingKey } from '../evidence-schemas/keyring.ts';

/** The `operator` by which a key ring marks a private region and its keys. Released verifiers refuse a new field. */
export const PRIVATE_OPERATOR = 'trustmonitor-private';

export const isMarkedPrivate = ({ operator }: Pick<RingKey, 'operator'>): boolean =>
  operator === PRIVATE_OPERATOR;

/** A region that monitors can be checked from. */
export interface EnrolledRegion extends Member {
  readonly private?: boolean;
}

/** An agent's machine and its private networks (RFC 1918). Not the ranges where clouds serve credentials. */
export const OWN_TARGETS = '127.0.0.0/8,::1/128,10.0.0.0/8,172.16.0.0/12,192.168.0.0/16';
