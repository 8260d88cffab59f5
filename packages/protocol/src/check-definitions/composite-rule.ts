/** Which monitors a composite combines, and how many of them must be down. */
import Type, { type Static } from 'typebox';
import { Slug, Strict } from '../schema.ts';
import { Selector } from '../selectors/selector.ts';

const Ids = Type.Array(Slug, { minItems: 1, maxItems: 1_024, uniqueItems: true });

export const Members = Type.Union([Ids, Selector], {
  description: 'The ids of the monitors that a composite combines, or a selector.',
});

export const DownWhen = Type.Union([Type.String({ maxLength: 16 }), Type.Integer()], {
  description:
    'How many members must be down: `all` (the default), `any`, a number, or a percentage such as `50%`.',
});

export const CompositeRule = Strict({ members: Members, downWhen: DownWhen });
export type CompositeRule = Static<typeof CompositeRule>;
