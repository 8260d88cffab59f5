import Type, { type TObject, type TProperties } from 'typebox';
import { Nullable, Strict } from '../schema.ts';
import { mapValues } from '../values/objects.ts';

type Patched<P extends TProperties> = {
  [Name in keyof P]: Type.TOptional<Type.TUnion<[P[Name], Type.TNull]>>;
};

/** The schema of a JSON Merge Patch (RFC 7396): null removes a field. */
export function PatchOf<P extends TProperties>({ properties }: TObject<P>): TObject<Patched<P>> {
  const patched = mapValues(properties, (schema) => Type.Optional(Nullable(schema)));
  return Strict(patched as Patched<P>);
}
