/** The check definition: everything an agent needs to probe, and the subject of signed records. */
import Type, { type Static } from 'typebox';
import { decodeType, type Decoded, type DecodedHttp, type DecodedStep } from './codec/index.ts';
import { CHECK_KINDS } from './index.ts';
import type { CheckFacts, CheckKind } from './kind.ts';
import type { HostAndPort } from './service.ts';
import { schemeOf } from './services/address.ts';

type Definitions<Kinds> = {
  -readonly [I in keyof Kinds]: Kinds[I] extends { definition: infer D } ? D : never;
};

/** One schema per signed type, discriminated by `type`. */
export const CheckDefinition = Type.Union([
  ...new Set(CHECK_KINDS.map(({ definition }) => definition)),
] as Definitions<typeof CHECK_KINDS>);
export type CheckDefinition = Static<typeof CheckDefinition>;
/** What a definition means: see `decodeCheck`. */
export type Check = Decoded<CheckDefinition>;
export type CheckType = (typeof CHECK_KINDS)[number]['type'];

/** The type of a monitor that names none. */
export const DEFAULT_CHECK_TYPE = 'http';

const KINDS = Object.fromEntries(CHECK_KINDS.map((kind) => [kind.type, kind]));

const FACTS: readonly (CheckFacts & { readonly type: CheckType })[] = CHECK_KINDS;

/** The type that the scheme of a connection string selects, such as `redis` for `rediss://cache.example`. */
export function serviceTypeOf(url: string): CheckType | undefined {
  const scheme = schemeOf(url) ?? '';
  return FACTS.find(({ target, schemes }) => target?.example && schemes.includes(scheme))?.type;
}

/** The description of a definition's or an input's type. Its `type` is the decoded one. */
export function checkKindOf(check: {
  readonly type?: CheckType | undefined;
  readonly plugin?: string | { readonly name: string } | undefined;
  readonly url?: string | undefined;
  readonly endpoint?: string | undefined;
}): CheckKind<CheckType> {
  const written = decodeType(check) ?? serviceTypeOf(check.url ?? check.endpoint ?? '');
  return KINDS[written ?? DEFAULT_CHECK_TYPE] as CheckKind<CheckType>;
}

/** Its HTTP requests, in order. */
export function listRequests(check: Check): readonly (DecodedHttp | DecodedStep)[] {
  if (check.type === 'journey') return check.journey.steps;
  return check.type === 'http' ? [check] : [];
}

/** The hosts of a connection string; none for other types. */
export const serviceEndpointsOf = (check: CheckDefinition): readonly HostAndPort[] =>
  checkKindOf(check).serviceOf?.(check).endpoints ?? [];

/** Types added after the first release. Their evidence has a later format. */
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

/** Whether agents probe it. Otherwise the coordinator votes on it. */
export const isProbed = (check: { readonly type: CheckType }): boolean =>
  checkKindOf(check).isPushed !== true;

/** Whether a job reports to it. */
export const takesPings = (check: Parameters<typeof checkKindOf>[0]): boolean =>
  checkKindOf(check).type === 'heartbeat';

/** Whether its target may be asked more often than the interval says, or from more places. */
export const takesExtraChecks = (check: CheckDefinition): boolean =>
  isProbed(check) && checkKindOf(check).spacingMs === undefined;
