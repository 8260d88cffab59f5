/** Webhook: the message as JSON, with the headers of Standard Webhooks, version 1.0.0. */
import { createHmac, createPrivateKey, sign } from 'node:crypto';
import type { Deliver } from '../channel.ts';
import { post } from '../post.ts';

export const deliverWebhook: Deliver<'webhook'> = async (channel, message, attempt) => {
  const body = JSON.stringify(message.payload);
  // The time of the attempt, not of the message: receivers reject old timestamps as replays.
  const signed = { id: message.id, atSeconds: Math.floor(attempt.nowMs / 1_000), body };
  return post(
    { url: channel.url, body, headers: webhookHeaders(signed, channel.secrets) },
    attempt,
  );
};

interface Signed {
  readonly id: string;
  readonly atSeconds: number;
  readonly body: string;
}

/** One signature per secret, so that receivers can rotate at any time. */
export function webhookHeaders(
  { id, atSeconds, body }: Signed,
  secrets: readonly string[] = [],
): Record<string, string> {
  const content = `${id}.${atSeconds}.${body}`;
  const signatures = secrets.map((secret) => signatureOf(content, secret)).join(' ');
  return {
    'webhook-id': id,
    'webhook-timestamp': String(atSeconds),
    ...(signatures === '' ? {} : { 'webhook-signature': signatures }),
  };
}

function signatureOf(content: string, secret: string): string {
  const [prefix, text = ''] = secret.split('_', 2);
  const key = Buffer.from(text, 'base64');
  if (prefix === 'whsec') {
    return `v1,${createHmac('sha256', key).update(content).digest('base64')}`;
  }
  return `v1a,${sign(null, Buffer.from(content), ed25519Key(key)).toString('base64')}`;
}

/** PKCS #8 (RFC 8410) of the seed, which is the first half of a key pair. */
function ed25519Key(key: Buffer) {
  const head = Buffer.from('302e020100300506032b657004220420', 'hex');
  const der = Buffer.concat([head, key.subarray(0, 32)]);
  return createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
}
