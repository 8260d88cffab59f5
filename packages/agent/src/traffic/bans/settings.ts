/** The `ban` setting of a source. */
import { resolve } from 'node:path';
import { Strict } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { BAN_HELPER_SOCKET } from '../../ban-helper/protocol.ts';

export const WrittenBan = Strict({
  mode: Type.Optional(Type.Enum(['dry-run', 'enforce'])),
  allow: Type.Optional(Type.Array(Type.String({ maxLength: 64 }), { maxItems: 1_000 })),
  maxClientsPercent: Type.Optional(Type.Number({ minimum: 1, maximum: 90 })),
  minRequests: Type.Optional(Type.Integer({ minimum: 120 })),
  helper: Type.Optional(Type.String({ minLength: 1, maxLength: 100 })),
});

export interface BanSettings {
  /** Socket of the ban helper; null in a dry run. */
  readonly helper: string | null;
  readonly allow: readonly string[];
  readonly maxClientsPercent: number;
  /** Per address and minute. */
  readonly minRequests: number;
}

export function banSettingsOf(written: Static<typeof WrittenBan>): BanSettings {
  return {
    helper: written.mode === 'enforce' ? resolve(written.helper ?? BAN_HELPER_SOCKET) : null,
    allow: written.allow ?? [],
    maxClientsPercent: written.maxClientsPercent ?? 10,
    minRequests: written.minRequests ?? 600,
  };
}
