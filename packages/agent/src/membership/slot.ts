/** An ephemeral agent's side of a reusable token: it derives the vote keys of all slots, and keeps the one it is given. */
import { join } from 'node:path';
import { deriveSigner, saveSigner, type NodeSigner } from '@trustmonitor/evidence/node';
import { TrustMonitorError, parseSlotName, type JoinedResource } from '@trustmonitor/protocol';
import { readDataFile, writeDataFile } from '../data-directory.ts';
import { VOTE_KEY_FILE } from '../identity.ts';
import { writeChainStart } from '../spool/chain-start.ts';
import { claimsOf } from './token.ts';

const tokenFileIn = (dataDirectory: string): string => join(dataDirectory, 'keys', 'join.token');

/** Null for a token that works once. */
export function deriveSlotKeys(token: string): NodeSigner[] | null {
  const { seed, limit } = claimsOf(token) ?? {};
  if (seed === undefined || limit === undefined) return null;
  return Array.from({ length: limit }, (_, at) =>
    deriveSigner(seed, `trustmonitor slot ${at + 1}`),
  );
}

export async function saveSlot(
  dataDirectory: string,
  slotKeys: readonly NodeSigner[],
  { agent, lastBatch }: JoinedResource,
): Promise<void> {
  const signer = slotKeys[(parseSlotName(agent)?.slot ?? 0) - 1];
  if (signer === undefined) {
    throw new TrustMonitorError('message.malformed', `the join token has no key for ${agent}`);
  }
  saveSigner(join(dataDirectory, VOTE_KEY_FILE), signer);
  await writeChainStart(dataDirectory, lastBatch ?? null);
}

/** Keeps a reusable token, because another agent may take the slot while this one is away. */
export async function keepToken(dataDirectory: string, token: string): Promise<void> {
  if (claimsOf(token)?.seed !== undefined) await writeDataFile(tokenFileIn(dataDirectory), token);
}

export const readKeptToken = (dataDirectory: string): Promise<string | null> =>
  readDataFile(tokenFileIn(dataDirectory));
