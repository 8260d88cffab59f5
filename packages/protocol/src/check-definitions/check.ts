/** The check definition: everything an agent needs to probe, and the subject of signed records. */
import Type, { type Static } from 'typebox';
import { CHECK_KINDS } from './index.ts';
import type { CheckFacts, CheckKind } from './kind.ts';
import { VENDOR_PLUGIN } from './plugin.ts';

type Definitions<Kinds> = {
  -readonly [I in keyof Kinds]: Kinds[I] extends { definition: infer D } ? D : never;
};

/** One schema per signed type, discriminated by `type`. */
export const CheckDefinition = Type.Union([
  ...new Set(CHECK_KINDS.map(({ definition }) => definition)),
] as Definitions<typeof CHECK_KINDS>);
export type CheckDefinition = Static<typeof CheckDefinition>;
export type CheckType = (typeof CHECK_KINDS)[number]['type'];

/** The type of a monitor that names none. */
export const DEFAULT_CHECK_TYPE = 'http';

const KINDS = Object.fromEntries(CHECK_KINDS.map((kind) => [kind.type, kind]));

/** The description of a definition's or an input's type. Its `type` is the written one: see `vendor.ts`. */
export function checkKindOf({
  type = DEFAULT_CHECK_TYPE,
  plugin,
}: {
  readonly type?: CheckType | undefined;
  readonly plugin?: string | { readonly name: string } | undefined;
}): CheckKind<CheckType> {
  const isVendor = typeof plugin === 'object' && plugin.name === VENDOR_PLUGIN;
  return KINDS[isVendor ? 'vendor' : type] as CheckKind<CheckType>;
}

/** Types added after the first release. Agents get them only if their keepalives announce support. */
export const LATER_CHECK_TYPES: readonly CheckType[] = CHECK_KINDS.filter(
  ({ since }) => since !== '0.1.0',
)
  .map(({ type }) => type)
  .toSorted();

/** The types whose description passes the test, as a parameter for SQL. */
export const checkTypesWhere = (test: (facts: CheckFacts) => boolean): CheckType[] =>
  CHECK_KINDS.filter(test).map(({ type }) => type);

/** The types that no agent probes. */
export const PUSHED_CHECK_TYPES = checkTypesWhere(({ isPushed }) => isPushed === true);

/** The subject's name in signed statements. Verifiers derive it from the signed type. */
export function subjectNameOf(check: CheckDefinition): string {
  return checkKindOf({ type: check.type }).describeTarget(check);
}

/** The check's target, for display. */
export function targetOf(check: CheckDefinition): string {
  return checkKindOf(check).describeTarget(check);
}

/** Whether agents probe it. Otherwise its target reports to the coordinator. */
export const isProbed = (check: { readonly type: CheckType }): boolean =>
  checkKindOf(check).isPushed !== true;

/** Whether its target may be asked more often than the interval says, or from more places. */
export const takesExtraChecks = (check: CheckDefinition): boolean =>
  isProbed(check) && checkKindOf(check).spacingMs === undefined;
