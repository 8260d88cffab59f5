/** The schemas of a browser check. A step has the same shape in the input and in the definition. */
import Type, { type Static } from 'typebox';
import { OfFormat5 } from '../evidence-formats.ts';
import { Nullable, Strict } from '../schema.ts';
import { writtenText } from '../parsing/text.ts';
import { CheckCommon, IpFamily, SecretRef, SentText } from './common.ts';
import { TextInput } from './input.ts';
import { SecretQuery, SecretQueryInput } from './query.ts';
import { DurationInput } from '../parsing/bad-field.ts';

export const MAX_BROWSER_STEPS = 50;
export const MAX_MASKS = 16;
export const MAX_WORDS = 500;

/** The roles of WAI-ARIA 1.2 that an element can have. */
export const ARIA_ROLES =
  `alert alertdialog application article banner blockquote button caption cell
  checkbox code columnheader combobox complementary contentinfo definition deletion dialog document
  emphasis feed figure form grid gridcell group heading img insertion link list listbox listitem log
  main marquee math menu menubar menuitem menuitemcheckbox menuitemradio meter navigation note option
  paragraph progressbar radio radiogroup region row rowgroup rowheader scrollbar search searchbox
  separator slider spinbutton status strong subscript superscript switch tab table tablist tabpanel
  term textbox time timer toolbar tooltip tree treegrid treeitem`.split(/\s+/);

const Words = Type.String({ minLength: 1, maxLength: MAX_WORDS });
const optionalWords = (description: string) =>
  Type.Optional(writtenText(Type.String({ minLength: 1, maxLength: 500, description })));

/** One way to find an element, and what narrows it down. */
const LOCATOR = {
  role: optionalWords('An ARIA role, such as button, link or heading.'),
  name: optionalWords('With `role`: the accessible name.'),
  label: optionalWords('The label of a form field.'),
  placeholder: optionalWords('The placeholder of a form field.'),
  text: optionalWords('Text in the element. It can also narrow down the other ways.'),
  testId: optionalWords('The value of `data-testid`.'),
  css: optionalWords('A CSS selector.'),
  xpath: optionalWords('An XPath expression.'),
  exact: Type.Optional(Type.Boolean({ description: 'Match the whole text, with its case.' })),
  nth: Type.Optional(
    Type.Integer({ minimum: 1, maximum: 1_000, description: 'Which visible match, from 1.' }),
  ),
  frame: optionalWords('The CSS selector of the iframe that holds the element.'),
};
export const Locator = Strict(LOCATOR);
export type Locator = Static<typeof Locator>;

/** In the order in which they are looked for: `text` only narrows down an earlier one. */
export const LOCATOR_WAYS = [
  'role',
  'label',
  'placeholder',
  'testId',
  'css',
  'xpath',
  'text',
] as const;

const PageUrl = Type.String({
  pattern: '^https?://',
  patternErrorMessage: 'must start with http:// or https://',
  maxLength: 2_048,
});

const ACTIONS = {
  open: Type.Optional(PageUrl),
  click: Type.Optional(Locator),
  doubleClick: Type.Optional(Locator),
  hover: Type.Optional(Locator),
  check: Type.Optional(Locator),
  uncheck: Type.Optional(Locator),
  select: Type.Optional(Strict({ ...LOCATOR, option: writtenText(Words) })),
  press: Type.Optional(Strict({ ...LOCATOR, key: writtenText(Words) })),
  expect: Type.Optional(
    Strict({
      ...LOCATOR,
      visible: Type.Optional(Type.Boolean({ description: '`false`: no such element is shown.' })),
      url: optionalWords('Instead of an element: text that the page’s URL contains.'),
      title: optionalWords('Instead of an element: text that the page’s title contains.'),
    }),
  ),
};

export const BROWSER_ACTIONS = [
  'open',
  'click',
  'fill',
  'select',
  'check',
  'uncheck',
  'press',
  'hover',
  'doubleClick',
  'expect',
] as const satisfies readonly (keyof BrowserStep)[];
export type BrowserAction = (typeof BROWSER_ACTIONS)[number];

const StepName = Type.String({ minLength: 1, maxLength: 100 });
const StepMillis = Type.Integer({ minimum: 500, maximum: 300_000 });

export const BrowserStep = Strict({
  name: Type.Optional(StepName),
  timeoutMs: Type.Optional(StepMillis),
  ...ACTIONS,
  /** The secret parameters of `open`. */
  query: Type.Optional(SecretQuery),
  fill: Type.Optional(Strict({ ...LOCATOR, with: SentText })),
});
export type BrowserStep = Static<typeof BrowserStep>;

export const BrowserStepInput = Strict({
  name: Type.Optional(writtenText(StepName)),
  timeout: Type.Optional(DurationInput),
  wait: Type.Optional(DurationInput),
  optional: Type.Optional(
    Type.Boolean({ description: 'Skip the step if its element does not appear.' }),
  ),
  popup: Type.Optional(Type.Boolean({ description: 'Take the step in the newest pop-up or tab.' })),
  ...ACTIONS,
  query: Type.Optional(SecretQueryInput),
  fill: Type.Optional(Strict({ ...LOCATOR, with: TextInput })),
});
export type BrowserStepInput = Static<typeof BrowserStepInput>;

export const BrowserStepsInput = Type.Array(BrowserStepInput, {
  minItems: 1,
  maxItems: MAX_BROWSER_STEPS,
});

const Viewport = Strict({
  width: Type.Integer({ minimum: 240, maximum: 2_560 }),
  height: Type.Integer({ minimum: 240, maximum: 1_600 }),
});

const Screenshots = Type.Enum(['private', 'public', 'off'], {
  description:
    'Who sees the screenshot of a failure: your team, or also the readers of shared evidence.',
});

const Masks = Type.Array(Words, {
  maxItems: MAX_MASKS,
  description: 'CSS selectors of further elements to cover in screenshots.',
});

const Username = Type.String({ minLength: 1, maxLength: 256 });

export const BrowserCheck = Strict({
  type: Type.Literal('browser'),
  ...CheckCommon,
  browser: OfFormat5(
    Strict({
      /** Opened before the steps. */
      url: Nullable(PageUrl),
      /** The secret parameters of `url`. */
      query: SecretQuery,
      steps: Type.Array(BrowserStep, { maxItems: MAX_BROWSER_STEPS }),
      stepTimeoutMs: StepMillis,
      viewport: Viewport,
      /** For HTTP authentication at the first page's origin. */
      auth: Nullable(Strict({ username: Username, password: SecretRef })),
      verifyTls: Type.Boolean(),
      screenshot: Screenshots,
      mask: Masks,
      ipFamily: IpFamily,
    }),
  ),
});
export type BrowserCheck = Static<typeof BrowserCheck>;

export const BrowserInput = Strict({
  stepTimeout: Type.Optional(DurationInput),
  viewport: Type.Optional(Viewport),
  query: Type.Optional(SecretQueryInput),
  auth: Type.Optional(Strict({ username: Username, password: TextInput })),
  verifyTls: Type.Optional(Type.Boolean()),
  screenshot: Type.Optional(Screenshots),
  mask: Type.Optional(Masks),
  device: Type.Optional(Type.Enum(['desktop', 'phone'])),
  block: Type.Optional(
    Type.Array(
      Type.String({
        pattern: '^[a-z0-9*._-]+(/[^\\s?#]*)?$',
        patternErrorMessage:
          'must be a host with an optional path, such as ads.example or cdn.example/tags/*',
        maxLength: 200,
      }),
      { maxItems: 50, description: 'Third parties that the page must do without.' },
    ),
  ),
});
export type BrowserInput = Static<typeof BrowserInput>;
