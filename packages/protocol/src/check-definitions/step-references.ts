/** Whether each `${name}` of a journey has a value when it is used. */
import { TrustMonitorError, type FieldError } from '../errors.ts';
import { aboutField } from '../error-text.ts';
import { nearest } from '../values/nearest.ts';
import { escapePointer } from '../values/pointer.ts';
import { BUILT_IN_VALUES } from './generated-values.ts';
import type { StepInput } from './journey-schema.ts';
import { isSavedName, referencesTo } from './saved-values.ts';

/** These control how a request is sent, and are taken literally. */
const LITERAL: ReadonlySet<string> = new Set(['auth', 'proxy', 'submit', 'tls']);

/** Throws `input.invalid` with all errors at once. */
export function requireSaved(steps: readonly StepInput[]): void {
  const faults = steps.flatMap((step, i) => [...faultsOfNames(step, i), ...faultsOfUse(steps, i)]);
  const [first] = faults;
  if (first === undefined) return;
  throw new TrustMonitorError('input.invalid', aboutField(first.pointer, first.detail), {
    where: first.pointer,
    fields: faults,
  });
}

function faultsOfNames(step: StepInput, i: number): FieldError[] {
  return (['generate', 'save'] as const).flatMap((field) =>
    Object.keys(step[field] ?? {})
      .filter((name) => !isSavedName(name))
      .map((name) => ({
        pointer: `/steps/${i}/${field}/${escapePointer(name)}`,
        detail: 'must be named with letters, digits and _, such as order_id',
      })),
  );
}

/** The built-in values that this step is the first to use. */
export function newBuiltIns(steps: readonly StepInput[], i: number): string[] {
  const firstUse = (name: string): number =>
    steps.findIndex((step, at) => usesOf(step, at).some((use) => use.name === name));
  return [...BUILT_IN_VALUES.keys()].filter(
    (name) => isBuiltIn(name, steps) && firstUse(name) === i,
  );
}

/** A saved value of the same name takes precedence. */
const isBuiltIn = (name: string, steps: readonly StepInput[]): boolean =>
  BUILT_IN_VALUES.has(name) && !steps.some(({ save = {} }) => Object.hasOwn(save, name));

function faultsOfUse(steps: readonly StepInput[], i: number): FieldError[] {
  return usesOf(steps[i] as StepInput, i).flatMap(({ name, pointer }) => {
    const detail = whyNoValue(name, steps, i);
    return detail === null ? [] : [{ pointer, detail }];
  });
}

function usesOf(step: StepInput, i: number): { name: string; pointer: string }[] {
  const { request, assertions = [] } = step;
  const { auth, ...rest } = request;
  const bearer = auth !== undefined && 'bearer' in auth ? auth.bearer : undefined;
  const sent = Object.entries(rest).filter(([name]) => !LITERAL.has(name));
  const texts = [
    ...sent.flatMap(([name, value]) => textsIn(value, `/steps/${i}/request/${name}`)),
    ...textsIn(bearer, `/steps/${i}/request/auth/bearer`),
    ...textsIn(assertions, `/steps/${i}/assertions`),
  ];
  return texts.flatMap(({ text, pointer }) =>
    [...new Set(referencesTo(text))].map((name) => ({ name, pointer })),
  );
}

/** Skips secrets, which are never interpolated. */
function textsIn(value: unknown, pointer: string): { text: string; pointer: string }[] {
  if (typeof value === 'string') return [{ text: value, pointer }];
  if (typeof value !== 'object' || value === null) return [];
  const members = Object.entries(value);
  const isSecret = members.length === 1 && ['secret', 'secretRef'].includes(members[0]?.[0] ?? '');
  if (isSecret) return [];
  return members.flatMap(([key, member]) => textsIn(member, `${pointer}/${escapePointer(key)}`));
}

function whyNoValue(name: string, steps: readonly StepInput[], at: number): string | null {
  const used = `uses \${${name}}`;
  if (!isSavedName(name)) {
    return `${used}, which is not a valid name; write $\${ for a plain \${`;
  }
  const generates = ({ generate = {} }: StepInput): boolean => Object.hasOwn(generate, name);
  if (isBuiltIn(name, steps) || steps.slice(0, at + 1).some(generates)) return null;
  const generator = steps.find(generates);
  if (generator !== undefined) {
    return `${used}, which "${generator.name}" generates later: move it to this step`;
  }
  const saves = (step: StepInput): boolean => Object.hasOwn(step.save ?? {}, name);
  const earlier = steps.slice(0, at).filter(saves);
  const needsSure = steps[at]?.always !== true;
  if (earlier.some((step) => !needsSure || step.always !== true)) return null;
  if (earlier[0] !== undefined) {
    return `${used}, which only "${earlier[0].name}" saves: that step has \`always\`, and may fail`;
  }
  const later = steps.slice(at).find(saves);
  if (later !== undefined) {
    return later === steps[at]
      ? `${used}, which is taken from the answer to this very request: save it in an earlier step`
      : `${used}, which "${later.name}" saves later: move that step up`;
  }
  const known = steps.slice(0, at).flatMap(({ save = {} }) => Object.keys(save));
  const meant = nearest(name, known);
  return meant === undefined
    ? `${used}, which no step saves: add save: { ${name}: json($.${name}) } to an earlier step`
    : `${used}, which no step saves: did you mean \${${meant}}?`;
}
