/**
 * The tail of the log: what witnesses keep of it, and give back after a restore. These messages
 * share the subjects of cosigning.
 */
import Type, { type Static } from 'typebox';
import { LogPlace } from '../evidence-schemas/bundle.ts';
import { TreeHead } from '../evidence-schemas/continuity.ts';
import { isObject } from '../values/objects.ts';
import { messageParserOf, parserFrom, type Parser } from '../parsing/parse.ts';
import { Base64, Count, Nullable, Sha256Hex, Slug, Strict } from '../schema.ts';
import {
  witnessReplyParser,
  witnessRequestParser,
  type WitnessReply,
  type WitnessRequest,
} from './witness.ts';
import { MAX_RING_VERSIONS, SignedRings } from '../evidence-schemas/signed-rings.ts';

/** With the two limits below, a message stays below the broker's 1 MB. */
export const TAIL_PAGE = 24;
export const MAX_SEALED_RECORD = 32_768;
const MAX_SEALED_MEMBERS = 200_000;
export const MAX_SEALED_RING = 900_000;

/** How many versions of the key ring a witness keeps if this is the newest: 256, or about 32 MB. */
export const ringsKept = (sealed: string | null): number =>
  Math.min(256, Math.ceil(32e6 / (sealed?.length ?? MAX_SEALED_RING)));

const v = Type.Literal(1);
const Note = Type.String({ maxLength: 65_536 });
const Consistency = Type.Array(Base64, { maxItems: 63 });

/** A logged incident record, encrypted with the coordinators' key; null if it is too large. */
export const SealedRecord = Strict({
  index: Count,
  digest: Sha256Hex,
  sealed: Nullable(Type.String({ maxLength: MAX_SEALED_RECORD })),
});
export type SealedRecord = Static<typeof SealedRecord>;

/** The agents and revoked keys of a key ring, encrypted like a record. */
const SealedMembers = Type.String({ maxLength: MAX_SEALED_MEMBERS });

const RingText = Nullable(Type.String({ maxLength: MAX_SEALED_RING }));

/** A version of the key ring, encrypted like a record; null if it is too large. */
const SealedRing = Strict({ version: Count, digest: Sha256Hex, sealed: RingText });
export type SealedRing = Static<typeof SealedRing>;

const records = Type.Array(SealedRecord, { maxItems: TAIL_PAGE });

/** Shows a witness that the root has declared a gap. The key rings precede it. */
export const GapCrossing = Strict({
  v,
  kind: Type.Literal('cross'),
  /** A checkpoint of the continued log that includes the gap's key ring. */
  target: Note,
  /** The places of the key rings in that tree, from version 1 to the gap's; empty if they came with the key rings. */
  places: Type.Array(LogPlace, { maxItems: MAX_RING_VERSIONS }),
  /** The newest checkpoint of the backup that this witness cosigned, or else `kept`; and its proof to `target`. */
  anchor: Strict({ note: Note, consistency: Consistency }),
  /** The same for the gap's `kept`; null once the log has dropped that checkpoint. */
  kept: Nullable(Strict({ note: Note, consistency: Consistency })),
});
export type GapCrossing = Static<typeof GapCrossing>;

const TAIL_REQUESTS = {
  keep: Strict({ v, kind: Type.Literal('keep'), records }),
  members: Strict({ v, kind: Type.Literal('members'), sealed: SealedMembers }),
  give: Strict({ v, kind: Type.Literal('give'), offset: Count }),
  /** Key rings from version `offset` + 1 on. */
  rings: Strict({
    v,
    kind: Type.Literal('rings'),
    offset: Count,
    envelopes: SignedRings,
    places: Type.Optional(Type.Array(LogPlace)),
  }),
  cross: GapCrossing,
  ring: Strict({ v, kind: Type.Literal('ring'), ...SealedRing.properties }),
  giveRing: Strict({ v, kind: Type.Literal('give-ring'), version: Count }),
};
export type TailRequest = Static<(typeof TAIL_REQUESTS)[keyof typeof TAIL_REQUESTS]>;

/** The answer to `give`. */
export const TailPage = Strict({
  v,
  kind: Type.Literal('tail'),
  agent: Slug,
  /** The newest tree that it cosigned. */
  tree: TreeHead,
  /** When it last cosigned, to a minute, and the `until` of the last gap that it crossed; 0 if unknown. */
  cosignedAtMs: Count,
  crossedUntilMs: Count,
  /** It was restored with the server, so it cannot say that nothing was lost. */
  isRestored: Type.Optional(Type.Boolean()),
  offset: Count,
  total: Count,
  records,
  /** The last that it was given. */
  members: Nullable(SealedMembers),
});
export type TailPage = Static<typeof TailPage>;

/** The answer to `give-ring`. */
const KeptRing = Strict({
  v,
  kind: Type.Literal('kept-ring'),
  agent: Slug,
  version: Count,
  sealed: RingText,
  newest: Nullable(Strict({ version: Count, digest: Sha256Hex })),
});
export type KeptRing = Static<typeof KeptRing>;
export type TailAnswer = TailPage | KeptRing;

/** Chooses the parser by `kind`, which the messages of cosigning lack. */
function byKind<T>(usual: Parser<T>, kinds: Readonly<Record<string, Parser<T>>>): Parser<T> {
  const parsers = new Map<unknown, Parser<T>>(Object.entries(kinds));
  const choose = (value: unknown) => parsers.get(isObject(value) ? value['kind'] : null) ?? usual;
  return parserFrom(
    (value, what) => choose(value).parse(value, what),
    (value): value is T => choose(value).check(value),
  );
}

export const toWitnessParser = byKind<WitnessRequest | TailRequest>(witnessRequestParser, {
  keep: messageParserOf(TAIL_REQUESTS.keep),
  members: messageParserOf(TAIL_REQUESTS.members),
  give: messageParserOf(TAIL_REQUESTS.give),
  rings: messageParserOf(TAIL_REQUESTS.rings),
  cross: messageParserOf(TAIL_REQUESTS.cross),
  ring: messageParserOf(TAIL_REQUESTS.ring),
  'give-ring': messageParserOf(TAIL_REQUESTS.giveRing),
});

export const fromWitnessParser = byKind<WitnessReply | TailAnswer>(witnessReplyParser, {
  tail: messageParserOf(TailPage),
  'kept-ring': messageParserOf(KeptRing),
});
