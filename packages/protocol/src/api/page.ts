import Type, { type TSchema } from 'typebox';
import { Count, Nullable, Strict } from '../schema.ts';

export const PageOf = <T extends TSchema>(item: T) =>
  Strict({
    data: Type.Array(item),
    nextCursor: Nullable(Type.String()),
    /** The count over all pages, if requested with `total=true`. */
    total: Type.Optional(Count),
  });

/** For lists that can count. */
export const TotalQuery = {
  total: Type.Optional(
    Type.Boolean({ description: 'Whether to return the total count over all pages.' }),
  ),
};

export const PageQuery = Strict({
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 200 })),
  cursor: Type.Optional(Type.String({ maxLength: 2_000 })),
});
