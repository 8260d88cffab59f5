import Type from 'typebox';
import { writtenText } from './text.ts';

export const DisplayName = writtenText(
  Type.String({
    minLength: 1,
    maxLength: 100,
    description: 'Shown in place of its id, in any script.',
  }),
);
