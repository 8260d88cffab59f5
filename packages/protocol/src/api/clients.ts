/** Clients: the customers whose monitors, status pages, SLAs and channels are kept apart. */
import Type, { type Static } from 'typebox';
import { writtenText } from '../parsing/text.ts';
import { Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { Selector } from '../selectors/selector.ts';
import { OwnerName } from './owner.ts';

export const ClientInput = Strict({
  id: Type.Optional(Slug),
  name: writtenText(Type.String({ minLength: 1, maxLength: 200 })),
  selector: Type.Optional(
    Type.With(Strict({ groups: Selector.properties.groups, labels: Selector.properties.labels }), {
      description: 'A monitor that matches it, and is written without `client`, gets this client.',
    }),
  ),
});
export type ClientInput = Static<typeof ClientInput>;
export type Client = ClientInput & { id: string };

export const ClientResource = Strict({
  ...ClientInput.properties,
  id: Slug,
  owner: Nullable(OwnerName),
  removedAt: Nullable(Timestamp),
  monitors: Type.Array(Slug),
  statusPages: Type.Array(Slug),
  slas: Type.Array(Slug),
  channels: Type.Array(Slug),
});
export type ClientResource = Static<typeof ClientResource>;
