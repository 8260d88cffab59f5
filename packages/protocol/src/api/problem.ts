import Type, { type Static } from 'typebox';
import { parserOf } from '../parsing/parse.ts';

const Parts = Type.Optional(
  Type.Array(Type.Object({ kind: Type.String(), text: Type.String() }), {
    description:
      'The `detail` in parts, if it names a field. A part of the kind `pointer` is a JSON pointer into the input, ' +
      'and one of the kind `request` names a part of the HTTP request.',
  }),
);

/** RFC 9457 problem details: the body of every API error. */
export const Problem = Type.Object({
  /** Link to the documentation of the code. */
  type: Type.String(),
  title: Type.String(),
  status: Type.Integer(),
  detail: Type.String(),
  parts: Parts,
  /** Stable; one of the error catalogue. */
  code: Type.String(),
  hint: Type.Optional(Type.String()),
  errors: Type.Array(Type.Object({ pointer: Type.String(), detail: Type.String(), parts: Parts })),
  review: Type.Optional(
    Type.Object(
      { question: Type.String(), action: Type.String(), consequences: Type.Array(Type.String()) },
      { description: 'With the code `review.required`: what the action would take away.' },
    ),
  ),
  requestId: Type.String(),
});
export type Problem = Static<typeof Problem>;

export const problemParser = parserOf(Problem);
