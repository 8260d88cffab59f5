/** Reads a personal channel as a person or a file writes it. Throws `input.invalid`. */
import { randomBytes } from 'node:crypto';
import {
  channelKindOf,
  HOUR_MS,
  badField,
  parseDuration,
  type Channel,
  type PersonalChannelInput,
} from '@trustmonitor/protocol';
import { sealChannel } from '../channels/channels.ts';
import { invalidInput } from '../../platform/runtime/input-errors.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { PersonRow, PersonalRow } from './people-table.ts';
import { personalId } from './people.ts';

export type Described = Pick<PersonalRow, 'afterMs' | 'definition' | 'sealedSecrets'>;

const MAIL = {
  type: 'email',
  pattern: /^[^\s<>@,;:"()[\]\\]+@[^\s<>@,;:"()[\]\\]+$/,
  example: 'an address such as ada@example.com',
};
const PHONE = {
  type: 'twilio',
  pattern: /^\+[1-9]\d{6,14}$/,
  example: 'a number with its country code, such as +4930123456',
};

/** The values of `by` that can work with the team's channels. */
export function listWays(
  shared: readonly Pick<Channel, 'type' | 'only'>[],
): PersonalChannelInput['by'][] {
  const has = ({ type }: typeof MAIL) => shared.some((one) => one.type === type && !one.only);
  return [
    ...(has(PHONE) ? (['sms', 'call'] as const) : []),
    'channel',
    ...(has(MAIL) ? (['mail'] as const) : []),
  ];
}

/** `stored` holds the secrets that the input may refer to. `shared`: the team's channels. */
export function readPersonalChannel(
  input: PersonalChannelInput,
  stored: Described | null,
  box: SecretBox,
  shared: readonly Pick<Channel, 'type' | 'only'>[],
): Described {
  const { by, to = '', channel, after = '0s' } = input;
  const afterMs = readDelay(after, '/after');
  if (by === 'channel') return { afterMs, ...sealed(input, stored, box) };
  const { type, pattern, example } = by === 'mail' ? MAIL : PHONE;
  if (channel !== undefined) throw badField('/channel', `is not used with by: ${by}`);
  if (!pattern.test(to)) throw badField('/to', `must be ${example}`);
  if (!listWays(shared).includes(by)) {
    throw invalidInput(
      '/by',
      `there is no shared ${type} channel to send this through`,
      'An admin can add one. Or choose a push or chat app.',
    );
  }
  return { afterMs, definition: { by, to }, sealedSecrets: {} };
}

function sealed({ channel, to }: PersonalChannelInput, stored: Described | null, box: SecretBox) {
  if (channel === undefined) throw badField('/channel', 'is required with by: channel');
  if (to !== undefined) throw badField('/to', 'is not used with by: channel');
  if (!channelKindOf(channel.type).traits.canBePersonal) {
    throw badField('/channel/type', 'cannot be personal: choose mail, sms, call or another type');
  }
  if (channel.lastResort !== undefined)
    throw badField('/channel/lastResort', 'is for team channels');
  if (channel.name !== undefined) throw badField('/channel/name', 'is for team channels');
  if (channel.client !== undefined) throw badField('/channel/client', 'is for team channels');
  if (channel.only !== undefined) throw badField('/channel/only', 'is for team channels');
  const before =
    stored?.definition.by === 'channel'
      ? { definition: stored.definition.channel, sealedSecrets: stored.sealedSecrets }
      : null;
  const { definition, sealedSecrets } = sealChannel(channel, before, box);
  return { definition: { by: 'channel', channel: definition } as const, sealedSecrets };
}

export function readDelay(after: string | number, pointer: string): number {
  const ms = parseDuration(after, pointer);
  if (ms > HOUR_MS) throw badField(pointer, 'must be at most 1h');
  return ms;
}

export function newPersonalId(person: PersonRow, { by, channel }: PersonalChannelInput): string {
  return personalId(
    person,
    `${(channel?.type ?? by).slice(0, 16)}-${randomBytes(3).toString('hex')}`,
  );
}
