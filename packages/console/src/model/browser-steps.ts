/** Form values for a browser's steps, preserving fields that the form lacks. */
import { LOCATOR_WAYS, actionOf, type BrowserAction } from '@trustmonitor/protocol';
import { asFields, withFields, type Fields } from './fields.ts';

export const ACTION_LABELS: Readonly<Record<BrowserAction, string>> = {
  open: 'Open page',
  click: 'Click',
  fill: 'Fill in',
  select: 'Select option',
  check: 'Check',
  uncheck: 'Uncheck',
  press: 'Press key',
  hover: 'Hover',
  doubleClick: 'Double-click',
  expect: 'Expect',
};

export const WAY_LABELS = {
  role: 'Role and name',
  label: 'Label',
  text: 'Text',
  placeholder: 'Placeholder',
  testId: 'Test ID',
  css: 'CSS selector',
  xpath: 'XPath',
  url: 'Page URL',
  title: 'Page title',
  focus: 'Focused element',
} as const;
export type Way = keyof typeof WAY_LABELS;

/** The ways that need no element, and the actions that have them. */
const OWN_WAYS: Partial<Record<BrowserAction, readonly Way[]>> = {
  expect: ['url', 'title'],
  press: ['focus'],
};

const REQUIRED: Partial<Record<BrowserAction, Fields>> = {
  fill: { with: '' },
  select: { option: '' },
  press: { key: 'Enter' },
};

export const NEW_BROWSER_STEP: Fields = { expect: { text: '' } };

export const chosenAction = (step: Fields): BrowserAction => actionOf(step) ?? 'expect';

export const waysFor = (action: BrowserAction): Way[] => [
  ...LOCATOR_WAYS,
  ...(OWN_WAYS[action] ?? []),
];

export function chosenWay(action: BrowserAction, fields: Fields): Way {
  const found = waysFor(action).find((way) => fields[way] !== undefined);
  return found ?? (action === 'press' ? 'focus' : 'text');
}

/** The step with another action, on the same element. */
export function withAction(step: Fields, action: BrowserAction): Fields {
  const before = chosenAction(step);
  const { role, name, label, placeholder, testId, css, xpath, text, exact, nth, frame } = asFields(
    step[before],
  );
  const element = { role, name, label, placeholder, testId, css, xpath, text, exact, nth, frame };
  const value = action === 'open' ? 'https://' : withFields(element, REQUIRED[action] ?? {});
  // An expectation that inherited `optional` could never fail.
  return withFields(step, {
    [before]: undefined,
    query: undefined,
    optional: undefined,
    [action]: value,
  });
}

export const isElementWay = (way: Way): boolean => LOCATOR_WAYS.some((one) => one === way);

/** The step with another way to find the element. */
export function withWay(step: Fields, way: Way): Fields {
  const action = chosenAction(step);
  const isElement = isElementWay(way);
  const dropped = [
    ...Object.keys(WAY_LABELS),
    'name',
    ...(isElement ? [] : ['exact', 'nth', 'frame', 'visible']),
  ];
  const chosen = way === 'focus' ? {} : { [way]: way === 'role' ? 'button' : '' };
  const fields = withFields(asFields(step[action]), {
    ...Object.fromEntries(dropped.map((name) => [name, undefined])),
    ...chosen,
  });
  return withFields(step, { [action]: fields, ...(!isElement && { optional: undefined }) });
}
