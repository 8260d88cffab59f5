/**
 * An ephemeral agent joins with a reusable token, and holds one of that token's slots until it is gone. A slot is a name
 * and a vote key in the key ring. The name marks it, so that every reader of a key ring can tell.
 */
import Type from 'typebox';

/** The beginning of the token's digest. */
export const JoinTokenId = Type.String({ pattern: '^[0-9a-f]{8}$', examples: ['3fa9c2d1'] });

const SLOT_NAME = /^ephemeral-([0-9a-f]{8})-([1-9]\d*)$/;

/** Slots count from 1. */
export const nameSlot = (tokenId: string, slot: number): string => `ephemeral-${tokenId}-${slot}`;

/** Null for a permanent agent. */
export function parseSlotName(agent: string | null): { tokenId: string; slot: number } | null {
  const [, tokenId, slot] = SLOT_NAME.exec(agent ?? '') ?? [];
  return tokenId === undefined ? null : { tokenId, slot: Number(slot) };
}

export const isEphemeral = ({ agent }: { readonly agent: string | null }): boolean =>
  SLOT_NAME.test(agent ?? '');

export const REUSABLE_TOKEN = {
  defaultLimit: 10,
  maxLimit: 100,
  defaultDays: 90,
  maxDays: 366,
} as const;
