/** Removing a client: its status page, channel, SLA and shared links end together. */
import Type, { type Static } from 'typebox';
import { Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { ReportEmail } from './sla.ts';

export const ClientRemovalInput = Strict({
  client: Type.Optional(Slug),
  group: Type.Optional(
    Type.String({ minLength: 1, maxLength: 200, description: 'Instead of `client`: its group.' }),
  ),
  deleteMonitors: Type.Optional(
    Type.Boolean({
      description: 'Also delete its monitors. By default they stay, without a group.',
    }),
  ),
  includeOwned: Type.Optional(
    Type.Boolean({ description: 'Also remove what a file owns, until it is applied again.' }),
  ),
  dryRun: Type.Optional(
    Type.Boolean({ description: 'Say what would go and stay, and change nothing.' }),
  ),
});
export type ClientRemovalInput = Static<typeof ClientRemovalInput>;

export const ClientPart = Strict({
  kind: Type.String({ examples: ['status_page'] }),
  id: Type.String(),
  /** For people, such as "The status page Bakery, with its 12 subscribers". */
  summary: Type.String(),
  owner: Nullable(Type.String()),
});
export type ClientPart = Static<typeof ClientPart>;

export const ClientRemoval = Strict({
  dryRun: Type.Boolean(),
  /** For its last reports. Null for a group that has no client. */
  client: Nullable(Slug),
  removed: Type.Array(ClientPart),
  kept: Type.Array(ClientPart),
  /** The months that were not reported yet, oldest first. The last ends with the removal, and can be signed four seconds later. */
  lastReports: Type.Array(
    Strict({
      month: Type.String({ examples: ['2026-01'] }),
      from: Timestamp,
      to: Timestamp,
      timezone: Type.String(),
    }),
  ),
  /** Who got the monthly report. */
  email: Nullable(ReportEmail),
});
export type ClientRemoval = Static<typeof ClientRemoval>;
