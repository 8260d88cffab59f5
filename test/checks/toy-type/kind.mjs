// Stands at packages/protocol/src/check-definitions/toy.ts: a server must greet with a word.
import Type from 'typebox';
import { Strict } from '../schema.ts';
import { CheckCommon, Host, Port } from './common.ts';
import { describeEndpoint } from './endpoint.ts';
import { hostOf, portOf } from './input.ts';
import { checkKind, PROBE_SUBJECTS } from './kind.ts';

const Word = Type.String({ maxLength: 8 });

export const TOY = checkKind('toy', {
  label: 'Toy',
  hint: 'a greeting',
  since: '0.3.0',
  target: { field: 'host', port: 7 },
  schemes: ['toy'],
  input: { toy: Strict({ word: Type.Optional(Word) }) },
  definition: Strict({
    type: Type.Literal('toy'),
    host: Host,
    port: Port,
    ...CheckCommon,
    toy: Strict({ word: Word }),
  }),
  subjects: PROBE_SUBJECTS,
  uses: [],
  complete: (input, { common }) => ({
    type: 'toy',
    host: hostOf(input, 'toy'),
    port: portOf(input, 'toy', 7),
    ...common,
    toy: { word: input.toy?.word ?? 'hello' },
  }),
  written: ({ toy }) => ({ toy }),
  describeTarget: describeEndpoint,
});
