import Type, { type Static } from 'typebox';
import { RootKey } from '../evidence-schemas/keyring.ts';
import { Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { Vote } from '../votes/verdict.ts';

/** What borrowed places said about a failure or a recovery. */
export const SecondOpinionResource = Strict({
  outcome: Type.Enum(['confirmed', 'unconfirmed', 'overruled', 'own_link']),
  /** The outcome in a few words. */
  summary: Type.String(),
  /** Unsigned votes, which the coordinator fetched from the service `relay`. */
  relayed: Type.Array(
    Strict({
      region: Slug,
      group: Slug,
      vote: Vote,
      relay: Slug,
      measurement: Type.String(),
      detail: Type.String(),
    }),
  ),
});
export type SecondOpinionResource = Static<typeof SecondOpinionResource>;

/** As the coordinator that answers knows it, since it started. */
const Use = {
  lastAskedAt: Nullable(Timestamp),
  /** Why it did not answer then; null if it did. */
  lastProblem: Nullable(Type.String()),
  /** How many tests or calls its budget allows now. */
  budget: Type.Integer({ minimum: 0 }),
};

export const GlobalpingInput = Strict({ enabled: Type.Boolean() });

export const GlobalpingResource = Strict({
  enabled: Type.Boolean(),
  /** Whether `TM_GLOBALPING` decides, so that the API cannot. */
  fixed: Type.Boolean(),
  ...Use,
});
export type GlobalpingResource = Static<typeof GlobalpingResource>;

export const FunctionInput = Strict({
  url: Type.String({
    pattern: '^https?://[!-~]+$',
    patternErrorMessage:
      'must be the URL of the function, such as https://name.example.workers.dev',
    maxLength: 2_000,
    examples: ['https://name.example.workers.dev'],
  }),
});

export const FunctionResource = Strict({
  agent: Slug,
  region: Slug,
  group: Slug,
  /** Null until it is connected. */
  url: Nullable(Type.String()),
  ...Use,
});
export type FunctionResource = Static<typeof FunctionResource>;

export const BorrowedPlacesResource = Strict({
  globalping: GlobalpingResource,
  functions: Type.Array(FunctionResource),
  /** The public key that signs the jobs of functions. */
  jobKey: RootKey,
});
export type BorrowedPlacesResource = Static<typeof BorrowedPlacesResource>;
