/** How the recipient of a call, an SMS or an emergency can answer it. */
import { isIP } from 'node:net';
import type { AnswerWays } from '@trustmonitor/channels';
import type { Channel } from '@trustmonitor/protocol';
import { publicOnly } from '../../platform/runtime/outside.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { signId } from '../../platform/runtime/signed-id.ts';
import type { ClaimedRow } from '../../recipients/channels/outbox-table.ts';

export const ANSWER_PURPOSE = 'answer';
/** Names without a dot, and domains that resolve only inside a network. */
const PRIVATE_NAME = /^[^.]*$|\.(local|localhost|localdomain|internal|lan|home|corp|arpa)$/;

type Answerable = Extract<Channel, { type: 'twilio' | 'pushover' }>;

interface Deps {
  readonly secretBox: SecretBox;
  readonly apiUrl: string;
}

async function isPublic(url: string): Promise<boolean> {
  const host = new URL(url).hostname.replace(/^\[|\]$/g, '');
  if (isIP(host) === 0) return !PRIVATE_NAME.test(host);
  return (await publicOnly().refusal(host, host)) === null;
}

/** Why the channel's service cannot post an answer to the server at `serverUrl`; null if it can. */
export async function whyNoCallback(
  channel: Answerable,
  serverUrl: string,
): Promise<string | null> {
  if (channel.type === 'twilio' && channel.apiKeySid !== undefined) {
    return "Twilio signs them with the account's auth token, and the channel has only an API key";
  }
  // A compatible service inside the network reaches private addresses too.
  const isInside = channel.apiUrl !== undefined && !(await isPublic(channel.apiUrl));
  if (isInside || (await isPublic(serverUrl))) return null;
  return `Twilio cannot reach ${new URL(serverUrl).origin}; set TM_PUBLIC_URL to a public address`;
}

export const writeAnswerUrl = ({ secretBox, apiUrl }: Deps, type: Answerable['type'], id: string) =>
  `${apiUrl}/answers/${type}/${signId(secretBox, ANSWER_PURPOSE, id)}`;

/** Undefined if the channel has no way back. */
export async function writeAnswerWays(
  deps: Deps,
  { id, number }: Pick<ClaimedRow, 'id' | 'number'>,
  channel: Channel,
): Promise<AnswerWays | undefined> {
  if (channel.type !== 'twilio' && channel.type !== 'pushover') return undefined;
  const isReached = (await whyNoCallback(channel, deps.apiUrl)) === null;
  // Counted, so that messages close in time never share one, but from a secret start.
  const start = deps.secretBox.deriveKey('answer code').readUInt32BE();
  const code = String(100 + ((start + Number(number) * 377) % 900));
  return { url: isReached ? writeAnswerUrl(deps, channel.type, id) : null, code };
}
