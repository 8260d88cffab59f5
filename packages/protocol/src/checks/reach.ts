/** How a target is reached, whatever its kind: by which addresses, and whether it should be. */
import Type from 'typebox';
import type { CheckType } from '../check.ts';
import type { CheckCommon, IpFamily } from './common.ts';
import { misfit } from './input.ts';

export const AddressesInput = Type.Optional(
  Type.Enum(['any', 'all'], {
    description:
      'Whether one address of the name that answers is enough, or each is checked on its own and ' +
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

/** A family that is written for the monitor, or for all, is that of its block, which wins. */
export function withFamily<
  T extends Written & { readonly [K in Exclude<CheckType, 'plugin'>]?: object | undefined },
>(input: T, type: CheckType, ipFamily: IpFamily | undefined): T {
  // Its steps have their own.
  if (type === 'journey') return input;
  if (type !== 'heartbeat' && type !== 'plugin') {
    return ipFamily === undefined ? input : { ...input, [type]: { ipFamily, ...input[type] } };
  }
  if (input.ipFamily !== undefined) throw misfit('/ipFamily', `is not used by ${type}`);
  return input;
}

/** Kinds whose addresses are not theirs to choose: their steps, arguments or questions say it. */
const WITHOUT_ADDRESSES: ReadonlySet<CheckType> = new Set([
  'heartbeat', 'dns', 'journey', 'plugin',
]);

/** Only what is not as usual, so that older definitions keep their digests. */
export function completeReach(
  input: Written,
  settings: Pick<Written, 'addresses'>,
): Pick<CheckCommon, 'expect' | 'addresses'> {
  const type = input.type ?? 'http';
  if (input.expect === 'down') {
    refuseQuestions(input, type);
    return { expect: 'down' };
  }
  // A question to a name server has one answer, whichever of its addresses gives it.
  const isUsed = !WITHOUT_ADDRESSES.has(type);
  if (!isUsed && input.addresses === 'all') throw misfit('/addresses', `is not used by ${type}`);
  return isUsed && settings.addresses === 'all' ? { addresses: 'all' } : {};
}

/** Kinds for which "nothing answers there" has one meaning. */
const MAY_BE_DOWN: ReadonlySet<CheckType> = new Set(['tcp', 'tls', 'grpc', 'smtp', 'icmp']);

function refuseQuestions(input: Written, type: CheckType): void {
  if (!MAY_BE_DOWN.has(type)) {
    throw misfit('/expect', `down is not for ${type}: write type: tcp with a host and a port`);
  }
  if ((input.assertions ?? []).length > 0) {
    throw misfit('/assertions', 'cannot be asked of a target that is expected down');
  }
  if ((input.tcp?.script ?? []).length > 0) {
    throw misfit('/tcp/script', 'cannot be run on a target that is expected down');
  }
  if (input.addresses !== undefined) {
    throw misfit('/addresses', 'is not used with expect: down, which looks at every address');
  }
}
