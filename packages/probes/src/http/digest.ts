/** Digest authentication (RFC 7616). */
import { createHash, randomBytes } from 'node:crypto';
import type { WireRequest } from './exchange.ts';

export interface Credentials {
  readonly username: string;
  readonly password: string;
}

/** One challenge of a `www-authenticate` header; names in lower case. */
export interface Challenge {
  readonly scheme: string;
  readonly parameters: ReadonlyMap<string, string>;
}

/** Algorithm names from RFC 7616 section 6.1, strongest first. */
const HASHES = { 'sha-256': 'sha256', md5: 'md5' } as const;

/** The `authorization` value; null if no challenge is supported. */
export function answerDigest(
  challenges: readonly Challenge[],
  request: WireRequest,
  credentials: Credentials,
  clientNonce = randomBytes(16).toString('hex'),
): string | null {
  for (const [name, hash] of Object.entries(HASHES)) {
    const offer = challenges.find(
      ({ scheme, parameters }) =>
        scheme === 'digest' && algorithmOf(parameters).replace(/-sess$/, '') === name,
    );
    if (offer !== undefined) return answerTo(offer, hash, request, credentials, clientNonce);
  }
  return null;
}

function answerTo(
  { parameters }: Challenge,
  hash: string,
  { method, url, body }: WireRequest,
  { username, password }: Credentials,
  clientNonce: string,
): string {
  const digest = (...parts: readonly string[]): string =>
    createHash(hash).update(parts.join(':'), 'utf8').digest('hex');
  const value = (name: string): string => parameters.get(name) ?? '';
  const nonce = value('nonce');
  const uri = url.pathname + url.search;
  const offered = value('qop')
    .toLowerCase()
    .split(/[\s,]+/);
  // Servers from before RFC 2617 offer none.
  const qop = ['auth', 'auth-int'].find((one) => offered.includes(one));

  let ha1 = digest(username, value('realm'), password);
  if (algorithmOf(parameters).endsWith('-sess')) ha1 = digest(ha1, nonce, clientNonce);
  const ha2 = qop === 'auth-int' ? digest(method, uri, digest(body ?? '')) : digest(method, uri);
  const count = '00000001';
  const response =
    qop === undefined ? digest(ha1, nonce, ha2) : digest(ha1, nonce, count, clientNonce, qop, ha2);

  const isHashed = value('userhash').toLowerCase() === 'true';
  const fields = [
    `username=${quotedString(isHashed ? digest(username, value('realm')) : username)}`,
    `realm=${quotedString(value('realm'))}`,
    `nonce=${quotedString(nonce)}`,
    `uri=${quotedString(uri)}`,
    `response="${response}"`,
  ];
  // Some servers reject parameters that they did not send.
  if (parameters.has('algorithm')) fields.push(`algorithm=${value('algorithm')}`);
  if (parameters.has('opaque')) fields.push(`opaque=${quotedString(value('opaque'))}`);
  if (qop !== undefined) fields.push(`qop=${qop}`, `nc=${count}`, `cnonce="${clientNonce}"`);
  if (isHashed) fields.push('userhash=true');
  return `Digest ${fields.join(', ')}`;
}

function algorithmOf(parameters: Challenge['parameters']): string {
  return (parameters.get('algorithm') ?? 'md5').toLowerCase();
}

function quotedString(text: string): string {
  return `"${text.replace(/["\\]/g, '\\$&')}"`;
}

/** A scheme or a parameter (RFC 9110 section 11.6.1). */
const PART = /([\w!#$%&'*+.^`|~-]+)(?:\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,"]*)))?/g;

export function challengesIn(header: string | undefined): Challenge[] {
  const challenges: { scheme: string; parameters: Map<string, string> }[] = [];
  for (const [, name = '', text, word] of (header ?? '').matchAll(PART)) {
    const value = text?.replace(/\\(.)/g, '$1') ?? word;
    if (value === undefined) challenges.push({ scheme: name.toLowerCase(), parameters: new Map() });
    else challenges.at(-1)?.parameters.set(name.toLowerCase(), value);
  }
  return challenges;
}
