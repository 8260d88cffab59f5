/** Places that are asked only to verify a failure or a recovery. See docs/second-opinion.md. */
import Type, { type Static } from 'typebox';
import type { RingKey, RootKey } from '../evidence-schemas/keyring.ts';
import type { Result } from './result.ts';
import { Code, Nullable } from '../schema.ts';

/** The relay's name in records, and the region that a monitor's `regions` must match for it to be asked. */
export const GLOBALPING = 'globalping';

/** The `operator` by which a key ring marks the vote key of a function. */
export const FUNCTION_OPERATOR = 'trustmonitor-function';

/** A function takes no jobs from the broker, witnesses nothing, and keeps no chain of batches. */
export const isFunction = ({ operator }: Pick<RingKey, 'operator'>): boolean =>
  operator === FUNCTION_OPERATOR;

/** The payload type of a call: `{job, own}` as JSON, signed by the coordinator's job key. */
export const FUNCTION_CALL_TYPE = 'application/vnd.trustmonitor.job+json';

/** What an own agent saw. A place with a narrower view abstains where it could not have seen the same. */
export const OwnView = Type.Object({
  failure: Nullable(Code),
  status: Nullable(Type.Integer()),
  /** It was up without reading the body to its end. */
  isStream: Type.Boolean(),
});
export type OwnView = Static<typeof OwnView>;

export function ownViewOf({ failure, response }: Pick<Result, 'failure' | 'response'>): OwnView {
  const status = response?.status ?? null;
  const isStream = failure === null && status !== null && response?.bodyBytes === null;
  return { failure: failure?.class ?? null, status, isStream };
}

/** What `trustmonitor agents function` writes into a function's code. */
export interface FunctionSettings {
  readonly network: string;
  readonly agent: string;
  readonly region: string;
  /** Its private vote key, as PEM. */
  readonly voteKey: string;
  /** The key that signs its jobs. */
  readonly jobKey: RootKey;
  /** As `TM_ALLOW_TARGETS`. */
  readonly allowTargets: readonly string[];
}
