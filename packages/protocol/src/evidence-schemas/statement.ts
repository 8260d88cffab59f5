import Type, { type TSchema, type TString } from 'typebox';
import { Sha256Hex, Strict } from '../schema.ts';

export const STATEMENT_TYPE = 'https://in-toto.io/Statement/v1';

export const TargetName = Type.String({ maxLength: 2_048 });

export const KeyRingRef = Strict({
  version: Type.Integer({ minimum: 1, maximum: Number.MAX_SAFE_INTEGER }),
  digest: Sha256Hex,
});

/** The schema of an in-toto Statement v1. */
export const StatementOf = <T extends string, P extends TSchema>(
  predicateType: T,
  predicate: P,
  subjectName: TString,
  maxSubjects = 1,
) =>
  Strict({
    _type: Type.Literal(STATEMENT_TYPE),
    subject: Type.Array(Strict({ name: subjectName, digest: Strict({ sha256: Sha256Hex }) }), {
      minItems: 1,
      maxItems: maxSubjects,
    }),
    predicateType: Type.Literal(predicateType),
    predicate,
  });
