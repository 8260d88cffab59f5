/** An operator's own titles and texts for alerts: of one channel, or in the routing's root for all. */
import Type, { type Static } from 'typebox';
import { Strict } from '../schema.ts';

export const MAX_WORDING_CHARS = 4_000;

/** The messages that can have a wording of their own. */
export const WORDED_MESSAGES = ['down', 'up', 'warning'] as const;
export type WordedMessage = (typeof WORDED_MESSAGES)[number];
export const WORDING_FIELDS = ['title', 'text'] as const;
export type WordingField = (typeof WORDING_FIELDS)[number];

const Template = (description: string) =>
  Type.Optional(Type.String({ minLength: 1, maxLength: MAX_WORDING_CHARS, description }));

const ForMessage = (description: string, example: string) =>
  Type.Optional(
    Type.With(
      Strict({
        title: Template(`A Liquid template, such as ${example}: {{ monitor.name }}.`),
        text: Template('A Liquid template for the lines below the title.'),
      }),
      { description },
    ),
  );

export const Wording = Strict({
  down: ForMessage('For an outage.', 'Outage'),
  up: ForMessage('For its recovery.', 'Fixed'),
  warning: ForMessage('For a warning, such as a changed value.', 'Note'),
  title: Template('For outages, and for all messages if it prints {{ title }}.'),
  text: Template('For outages, and for all messages if it prints {{ text }}.'),
});
export type Wording = Static<typeof Wording>;

interface WordingTemplate {
  /** Absent for a field at the top. */
  readonly message?: WordedMessage;
  readonly field: WordingField;
  /** Below the wording. */
  readonly pointer: string;
  readonly source: string;
}

export const listTemplates = (wording: Wording = {}): WordingTemplate[] =>
  [undefined, ...WORDED_MESSAGES].flatMap((message) =>
    WORDING_FIELDS.flatMap((field) => {
      const source = (message ? wording[message] : wording)?.[field];
      const pointer = message ? `/${message}/${field}` : `/${field}`;
      return source === undefined ? [] : { ...(message && { message }), field, pointer, source };
    }),
  );
