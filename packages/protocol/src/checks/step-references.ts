/** Whether each `${name}` of a journey has a value when it is used. */
import { TrustMonitorError, type FieldError } from '../errors.ts';
import { nearest } from '../nearest.ts';
import { escapePointer } from '../pointer.ts';
import type { StepInput } from './journey-schema.ts';
import { isSavedName, referencesTo } from './saved-values.ts';

/** These control how a request is sent, and are taken literally. */
const LITERAL: ReadonlySet<string> = new Set(['auth', 'proxy', 'tls']);

/** Throws `input.invalid` with all errors at once. */
export function requireSaved(steps: readonly StepInput[]): void {
  const faults = steps.flatMap((step, i) => [...faultsOfNames(step, i), ...faultsOfUse(steps, i)]);
  const [first] = faults;
  if (first === undefined) return;
  throw new TrustMonitorError('input.invalid', `${first.pointer} ${first.detail}`, {
    where: first.pointer,
    fields: faults,
  });
}

function faultsOfNames({ save = {} }: StepInput, i: number): FieldError[] {
  return Object.keys(save)
    .filter((name) => !isSavedName(name))
    .map((name) => ({
      pointer: `/steps/${i}/save/${escapePointer(name)}`,
      detail: 'must be named with letters, digits and _, such as order_id',
    }));
}

function faultsOfUse(steps: readonly StepInput[], i: number): FieldError[] {
  const { request, assertions = [] } = steps[i] as StepInput;
  const { auth, ...rest } = request;
  const bearer = auth !== undefined && 'bearer' in auth ? auth.bearer : undefined;
  const sent = Object.entries(rest).filter(([name]) => !LITERAL.has(name));
  const texts = [
    ...sent.flatMap(([name, value]) => textsIn(value, `/steps/${i}/request/${name}`)),
    ...textsIn(bearer, `/steps/${i}/request/auth/bearer`),
    ...textsIn(assertions, `/steps/${i}/assertions`),
  ];
  return texts.flatMap(({ text, pointer }) =>
    [...new Set(referencesTo(text))].flatMap((name) => {
      const detail = whyNoValue(name, steps, i);
      return detail === null ? [] : [{ pointer, detail }];
    }),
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
