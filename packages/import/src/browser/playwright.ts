/**
 * Reads a Playwright script that is a plain sequence of calls, as Playwright's recorder writes it. One with conditions,
 * loops or functions is left out whole: a part of it would check something else.
 */
import { describeExcess, INPUT_LIMITS } from '@trustmonitor/protocol';
import type { Probed } from '../draft.ts';
import type { AddNote } from '../notes.ts';
import { given, textOf, type Fields } from '../values.ts';
import { browserProbe, FROM_ELSEWHERE } from './drafts.ts';
import { listStatements, STRING } from './statements.ts';

const VARIABLE = String.raw`process\.env\.\w+!?`;
const ARGUMENTS = String.raw`(?:${STRING}|[^()'"\x60])*`;
const CONTENT_FRAME = new RegExp(String.raw`\.locator\((${STRING})\)\.contentFrame\(\)`, 'g');
const MAX_SCRIPT_CHARS = INPUT_LIMITS['script-characters'].value;

/** Statements that frame a test, or that a browser check does by itself. */
const NEEDLESS =
  /^(?:import .*|const .*= require\(.*|test(?:\.describe)?\(.*\{|test\.(?:setTimeout|use)\(\{?[^{}]*\}?\)|\}\)?|(?:await )?page\.(?:screenshot|waitForLoadState|waitForTimeout|close)\(.*|console\.log\(.*|expect\(\w+\??\.status\(\).*toBeLessThan\(400\)|)$/;

export function scriptProbe(script: string, note: AddNote, baseUrl = ''): Probed {
  if (script.length > MAX_SCRIPT_CHARS)
    return { why: `its script has ${describeExcess('script-characters')}` };
  const steps: Fields[] = [];
  const [origin = ''] = /^https?:\/\/[^/?#]+/.exec(baseUrl) ?? [];
  const popups: Popups = {};
  let waitMs = 0;
  for (const { text: statement, line } of listStatements(script, note)) {
    waitMs += Number(/^await page\.waitForTimeout\((\d+)\)$/.exec(statement)?.[1] ?? 0);
    if (statement.startsWith('test.use('))
      note(`the settings in line ${line} of its script were left out`);
    if (NEEDLESS.test(statement) || namesPopup(statement, popups)) continue;
    const [, popup] = /^(?:await )?(?:expect\()?(\w+)/.exec(statement) ?? [];
    const isInPopup = popup !== undefined && popup === popups.newest;
    const call = statement
      .replace(/^(?:const \w+ = )?await /, '')
      .replace(CONTENT_FRAME, '.frameLocator($1)');
    const step = stepOf(isInPopup ? call.replace(/^(expect\()?\w+/, '$1page') : call, note);
    const open = textOf(step?.['open'])?.replace(/^\/(?!\/)/, () => `${origin}/`);
    if (open?.startsWith('/'))
      return {
        why: `line ${line} of its script opens a path, and it has no baseURL: write the whole URL`,
      };
    if (step !== null) {
      // `expect` waits by itself.
      const wait = waitMs === 0 || 'expect' in step ? null : `${Math.max(500, waitMs)}ms`;
      steps.push(given({ ...step, wait, popup: isInPopup || null, open: open ?? null }));
      waitMs = 0;
    } else if (/^expect\(.*\)$/.test(call))
      note(`the assertion in line ${line} of its script was left out`, 'assertion');
    else
      return {
        why: `line ${line} of its script is not a plain step: write it as a monitor of type browser`,
      };
  }
  return browserProbe(steps);
}

/** The constants that hold the promise of a pop-up, and the pop-up. */
interface Popups {
  promised?: string;
  newest?: string;
}

function namesPopup(statement: string, popups: Popups): boolean {
  const [, name = '', value = ''] = /^const (\w+) = (.*)$/.exec(statement) ?? [];
  if (/^page\.waitForEvent\(['"]popup['"]\)$/.test(value)) popups.promised = name;
  else if (value === `await ${popups.promised}`) popups.newest = name;
  else return false;
  return true;
}

interface Call {
  readonly method: string;
  readonly texts: readonly string[];
  /** `name`, `text` and `exact`; null if it has options that change what is found. */
  readonly options: Fields | null;
  readonly hasVariable: boolean;
}

/** Null unless the text is nothing but `.method(arguments)`, any number of times. */
function callsIn(text: string): Call[] | null {
  const found = [...text.matchAll(new RegExp(String.raw`\.(\w+)\((${ARGUMENTS})\)`, 'gy'))];
  if (found.map(([whole]) => whole).join('') !== text) return null;
  return found.map(([, method = '', inside = '']) => {
    const plain = new RegExp(
      String.raw`^((?:\s*(?:${STRING}|${VARIABLE})\s*,?)*)\s*(?:\{(.*)\})?\s*$`,
    );
    const [, leading, options = ''] = plain.exec(inside) ?? [];
    return {
      method,
      texts: [...(leading ?? '').matchAll(new RegExp(STRING, 'g'))].map(([one]) => unquoted(one)),
      options: leading === undefined ? null : optionsOf(options),
      hasVariable: new RegExp(VARIABLE).test(leading ?? ''),
    };
  });
}

const unquoted = (text: string): string => text.slice(1, -1).replace(/\\(.)/g, '$1');

function optionsOf(text: string): Fields | null {
  const name = new RegExp(String.raw`\bname:\s*(${STRING})`).exec(text);
  const inner = new RegExp(String.raw`\bhasText:\s*(${STRING})`).exec(text);
  const rest = text
    .replace(inner?.[0] ?? '', '')
    .replace(name?.[0] ?? '', '')
    .replace(/\b(?:exact|timeout|waitUntil):\s*[\w']+|[\s,]/g, '');
  const exact = /\bexact:\s*true/.test(text) || null;
  return rest === ''
    ? given({ name: name?.[1] && unquoted(name[1]), text: inner?.[1] && unquoted(inner[1]), exact })
    : null;
}

const WAYS: ReadonlyMap<string, string> = new Map([
  ['getByRole', 'role'],
  ['getByLabel', 'label'],
  ['getByPlaceholder', 'placeholder'],
  ['getByText', 'text'],
  ['getByTestId', 'testId'],
]);

function elementOf(calls: readonly Call[]): Fields | null {
  const depth = calls.findIndex(
    ({ method, texts }) => method !== 'frameLocator' || texts.length !== 1,
  );
  const frame =
    calls
      .slice(0, depth)
      .flatMap(({ texts }) => texts)
      .join(' >> ') || null;
  const [call, ...rest] = calls.slice(depth);
  const found = readWay(call);
  const narrowed =
    rest[0]?.method === 'filter' && found?.['text'] === undefined ? rest.shift()?.options : {};
  if (found === null || !narrowed || rest.some(({ method }) => method !== 'first')) return null;
  return given({ frame, ...found, ...narrowed });
}

function readWay(call: Call | undefined): Fields | null {
  const [text] = call?.texts ?? [];
  if (!call?.options || text === undefined) return null;
  const way = WAYS.get(call.method);
  if (way !== undefined) return { [way]: text, ...call.options };
  if (call.method !== 'locator' || /:(?:has-text|text|visible)|>>/.test(text)) return null;
  const [, engine = text.startsWith('//') ? 'xpath' : 'css', selector = text] =
    /^(css|xpath|text)=(.*)/.exec(text) ?? [];
  return { ...call.options, [engine]: selector };
}

function stepOf(statement: string, note: AddNote): Fields | null {
  const [, subject, matcher] =
    /^expect\(page(.*)\)((?:\.not)?\.to\w+\(.*\))$/.exec(statement) ?? [];
  if (subject !== undefined && matcher !== undefined) return expectationOf(subject, matcher, note);
  if (statement.startsWith('page.keyboard.')) {
    const [press] = callsIn(statement.slice('page.keyboard'.length)) ?? [];
    return press?.method === 'press' ? { press: { key: press.texts[0] } } : null;
  }
  const calls = statement.startsWith('page.')
    ? (callsIn(statement.slice('page'.length)) ?? [])
    : [];
  const last = calls.at(-1);
  if (!last?.options) return null;
  if (calls.length > 1) return actionOf(last, elementOf(calls.slice(0, -1)));
  const [first, ...others] = last.texts;
  if (last.method === 'goto') return first === undefined ? null : { open: first };
  // The older form, `page.fill(selector, value)`.
  return actionOf({ ...last, texts: others }, elementOf([{ ...last, method: 'locator' }]));
}

function actionOf(
  { method, texts: [text], hasVariable }: Call,
  element: Fields | null,
): Fields | null {
  if (element === null) return null;
  if (['click', 'hover', 'check', 'uncheck'].includes(method)) return { [method]: element };
  if (method === 'dblclick') return { doubleClick: element };
  if (method === 'waitFor' || method === 'waitForSelector') return { expect: element };
  if (method === 'fill' || method === 'type')
    return { fill: { ...element, with: hasVariable ? FROM_ELSEWHERE : text } };
  if (method === 'press') return { press: { ...element, key: text } };
  return method === 'selectOption' ? { select: { ...element, option: text } } : null;
}

function expectationOf(subject: string, matcher: string, note: AddNote): Fields | null {
  const isNegated = matcher.startsWith('.not');
  // A pattern of plain words is a part of the text.
  const [call] =
    callsIn(matcher.replace(/^\.not/, '').replace(/\(\/([\w -]+)\/\)$/, "('$1')")) ?? [];
  if (!call?.options) return null;
  const {
    method,
    texts: [text],
  } = call;
  const whole = method !== 'toContainText' && !matcher.endsWith('/)') ? { exact: true } : null;
  if (subject === '') {
    const field = { toHaveURL: 'url', toHaveTitle: 'title' }[method];
    return field === undefined || text === undefined || isNegated
      ? null
      : { expect: { [field]: text, ...whole } };
  }
  const element = elementOf(callsIn(subject) ?? []);
  if (element === null) return null;
  if (method === 'toBeVisible' || method === 'toBeHidden') {
    return {
      expect: { ...element, ...(isNegated === (method === 'toBeVisible') && { visible: false }) },
    };
  }
  const isOfText = (method === 'toContainText' || method === 'toHaveText') && !('text' in element);
  if (!isOfText || text === undefined || isNegated) return null;
  // One `exact` serves both the element's name and its text.
  const { exact = false, ...found } = element;
  const isNamed = ['name', 'label', 'placeholder'].some((way) => way in found);
  if (!isNamed || exact === (whole !== null)) return { expect: { ...found, text, ...whole } };
  note(
    `expects "${text}" and its element's name only in part: add \`exact: true\` if both are whole`,
  );
  return { expect: { ...found, text } };
}
