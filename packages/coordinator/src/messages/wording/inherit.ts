/** Gives a channel the wording for all, where it has none of its own. */
import { listTemplates, type Routing, type Wording } from '@trustmonitor/protocol';
import type { StoredChannel } from '../../platform/store/channels.ts';

/** Only for sending: the result must not be stored. The routing's words are for colleagues, not for a limited channel. */
export function inheritWording(stored: StoredChannel, routing: Routing | null): StoredChannel {
  if (routing?.wording === undefined || stored.definition.only !== undefined) return stored;
  const wording = mergeWordings(routing.wording, stored.definition.wording);
  return { ...stored, definition: { ...stored.definition, wording } };
}

/** An own field at the top replaces that field of every message. */
export function mergeWordings(inherited: Wording | undefined, own: Wording = {}): Wording {
  const kept = listTemplates(inherited).filter(({ field }) => own[field] === undefined);
  const merged: Wording = {};
  for (const { message, field, source } of [...kept, ...listTemplates(own)])
    (message ? (merged[message] ??= {}) : merged)[field] = source;
  return merged;
}
