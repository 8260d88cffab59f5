import Type, { type Static } from 'typebox';
import { Strict } from '../schema.ts';
import { CheckCommon, Host, IpFamily } from './common.ts';
import { hostOf, IpFamilyInput, type TargetInput } from './input.ts';
import { checkKind, PROBE_SUBJECTS } from './kind.ts';
import { withoutNull } from './written-fields.ts';
import { badField } from '../parsing/bad-field.ts';

const PacketCount = Type.Integer({ minimum: 1, maximum: 20 });

/** Echo requests. It is up when at least one is answered; assert on `loss` to ask for more. */
export const IcmpCheck = Strict({
  type: Type.Literal('icmp'),
  host: Host,
  ...CheckCommon,
  icmp: Strict({ count: PacketCount, ipFamily: IpFamily }),
});
export type IcmpCheck = Static<typeof IcmpCheck>;

const IcmpInput = Strict({
  count: Type.Optional(PacketCount),
  ipFamily: IpFamilyInput,
});
export type IcmpInput = Static<typeof IcmpInput>;

function completeIcmp(target: TargetInput, input: IcmpInput, common: CheckCommon): IcmpCheck {
  if (target.port !== undefined) throw badField('/port', 'is not used by icmp');
  return {
    type: 'icmp',
    host: hostOf(target, 'icmp'),
    ...common,
    icmp: { count: input.count ?? 3, ipFamily: input.ipFamily ?? 'any' },
  };
}

export const ICMP = checkKind('icmp', {
  label: 'Ping',
  hint: 'ICMP',
  since: '0.1.0',
  target: { field: 'host' },
  editor: { suggestedBy: 'ip' },
  schemes: ['icmp'],
  input: { icmp: IcmpInput },
  definition: IcmpCheck,
  subjects: [...PROBE_SUBJECTS, 'loss'],
  uses: ['ipFamily', 'addresses', 'expect'],
  reachesBy: 'icmp',
  hasMeasurements: true,
  ownWarnings: ['loss'],
  complete: (input, { common, ipFamily }) =>
    completeIcmp(input, { ipFamily, ...input.icmp }, common),
  written: ({ icmp }) => ({ icmp: withoutNull(icmp) }),
  describeTarget: ({ host }) => `icmp://${host}`,
});
