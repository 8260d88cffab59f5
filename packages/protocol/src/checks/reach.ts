/** Address selection and `expect`, shared by check types. */
import Type from 'typebox';
import type { CheckType } from '../check.ts';
import type { CheckCommon, IpFamily } from './common.ts';
import { badField } from './input.ts';

export const AddressesInput = Type.Optional(
  Type.Enum(['any', 'all'], {
    description:
      '`any`: one responding address is enough. `all`: each is checked separately, and ' +
      'the monitor is `partial` while some fail.',
  }),
);

export const ExpectInput = Type.Optional(
  Type.Enum(['up', 'down'], {
    description: '`down`: nothing may answer there, such as a port that must be closed.',
  }),
);

/** The fields of a monitor's input that this file reads. */
interface Written {
  readonly type?: CheckType | undefined;
  readonly ipFamily?: IpFamily | undefined;
  readonly addresses?: 'any' | 'all' | undefined;
  readonly expect?: 'up' | 'down' | undefined;
  readonly assertions?: readonly unknown[] | undefined;
  readonly tcp?: { readonly script?: readonly unknown[] | undefined } | undefined;
}

/** Copies a top-level or default `ipFamily` into the type's block, unless the block sets one. */
export function withFamily<
  T extends Written & { readonly [K in Exclude<CheckType, 'plugin'>]?: object | undefined },
>(input: T, type: CheckType, ipFamily: IpFamily | undefined): T {
  // Steps get it in `completeJourney`.
  if (type === 'journey') return input;
  if (type !== 'heartbeat' && type !== 'plugin') {
    return ipFamily === undefined ? input : { ...input, [type]: { ipFamily, ...input[type] } };
  }
  if (input.ipFamily !== undefined) throw badField('/ipFamily', `is not used by ${type}`);
  return input;
}

/** Types that do not support `addresses: all`. */
const WITHOUT_ADDRESSES: ReadonlySet<CheckType> = new Set([
  'heartbeat',
  'dns',
  'journey',
  'plugin',
]);

/** Omits defaults, so that older definitions keep their digests. */
export function completeReach(
  input: Written,
  settings: Pick<Written, 'addresses'>,
): Pick<CheckCommon, 'expect' | 'addresses'> {
  const type = input.type ?? 'http';
  if (input.expect === 'down') {
    requireInvertible(input, type);
    return { expect: 'down' };
  }
  // A DNS query has one answer, whichever address of the server gives it.
  const isUsed = !WITHOUT_ADDRESSES.has(type);
  if (!isUsed && input.addresses === 'all') throw badField('/addresses', `is not used by ${type}`);
  return isUsed && settings.addresses === 'all' ? { addresses: 'all' } : {};
}

/** Types for which "does not respond" is unambiguous. */
const MAY_BE_DOWN: ReadonlySet<CheckType> = new Set(['tcp', 'tls', 'grpc', 'smtp', 'icmp']);

function requireInvertible(input: Written, type: CheckType): void {
  if (!MAY_BE_DOWN.has(type)) {
    throw badField('/expect', `down is not for ${type}: write type: tcp with a host and a port`);
  }
  if ((input.assertions ?? []).length > 0) {
    throw badField('/assertions', 'cannot be asked of a target that is expected down');
  }
  if ((input.tcp?.script ?? []).length > 0) {
    throw badField('/tcp/script', 'cannot be run on a target that is expected down');
  }
  if (input.addresses !== undefined) {
    throw badField('/addresses', 'is not used with expect: down, which looks at every address');
  }
}
