import Type, { type Static } from 'typebox';

/** The owner of monitors managed as code, usually a repository: `acme/shop`. */
export const OwnerName = Type.String({
  pattern: '^[a-z0-9](?:[a-z0-9._/-]{0,98}[a-z0-9])?$',
  patternErrorMessage: 'must be 1 to 100 lower-case letters, digits and . _ - /, such as acme/shop',
  description: 'The owner under which monitors are applied, usually their repository.',
  examples: ['acme/shop'],
});
export type OwnerName = Static<typeof OwnerName>;
