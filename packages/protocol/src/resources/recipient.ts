/** Whom a route notifies: `ops`, `person:ada@example.com`, `rotation:primary`, `rotation:primary/next`. */
import Type from 'typebox';
import { ALL_CHANNELS, EVERYBODY } from './escalation.ts';

const ID = '[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?';
const NAME = `${ID}|rotation:${ID}(?:/next)?|person:[^\\s@]+@[^\\s@]+`;

export const RecipientName = Type.String({
  maxLength: 261,
  pattern: `^(?:${NAME})$`,
  patternErrorMessage:
    'must be a channel such as ops, or rotation:primary, or person:ada@example.com',
  examples: ['ops'],
});

/** Routing rules can also name everybody, and all channels. */
export const RoutedName = Type.String({
  maxLength: 261,
  pattern: `^(?:${NAME}|${EVERYBODY}|${ALL_CHANNELS})$`,
  patternErrorMessage: `must be a channel such as ops, or rotation:primary, or person:ada@example.com, or ${EVERYBODY}, or ${ALL_CHANNELS}`,
  examples: ['ops'],
});

type Recipient =
  | { readonly kind: 'channel' | 'all-channels' | 'person' | 'everybody'; readonly id: string }
  | { readonly kind: 'rotation'; readonly id: string; readonly isNext: boolean };

export function parseRecipient(name: string): Recipient {
  if (name === EVERYBODY) return { kind: 'everybody', id: name };
  if (name === ALL_CHANNELS) return { kind: 'all-channels', id: name };
  const [, kind, id = name, next] = /^(person|rotation):(.*?)(\/next)?$/.exec(name) ?? [];
  if (kind === 'rotation') return { kind, id, isNext: next !== undefined };
  return kind === 'person' ? { kind, id: id.toLowerCase() } : { kind: 'channel', id };
}
