/** `redis`: signs in, and sends PING or GET. A server that is loading refuses both, although it answers INFO. */
import type { Endpoint } from '../net/connect.ts';
import { notProtocol, probeBy, refusal, type Value, type Visit } from './frame.ts';
import { parseNamedHost } from './named-host.ts';
import { Wire } from './wire.ts';

/** A slot that is migrating takes two. */
const MAX_REDIRECTS = 2;
const LOGIN_ERROR = /^(?:NOAUTH|WRONGPASS|NOPERM|DENIED)\b/;

/** Null stands for a key that does not exist. */
type Reply = { readonly value: Buffer | null } | { readonly error: string };

export const probeRedis = probeBy((visit) => talk(visit, visit.endpoint, []));

/** `redirects`: the answers with which other nodes of a cluster have led here. */
async function talk(visit: Visit, endpoint: Endpoint, redirects: string[]): Promise<Value> {
  const { run, profile } = visit;
  const wire = await Wire.open(run, endpoint, profile);
  await signIn(wire, visit);
  if (redirects.at(-1) === 'ASK') await ask(wire, ['ASKING']);
  const key = visit.option('key');
  const reply = await ask(wire, key === undefined ? ['PING'] : ['GET', key]);
  if ('value' in reply) {
    if (reply.value === null) throw refusal(run, `the key ${key ?? ''} does not exist`);
    return { text: reply.value };
  }
  const [, kind = '', place = ''] = /^(MOVED|ASK) \d+ (\S+)$/.exec(reply.error) ?? [];
  const next = parseNamedHost(place);
  if (next === null || redirects.length === MAX_REDIRECTS) {
    throw refusal(run, reply.error, LOGIN_ERROR.test(reply.error));
  }
  const moved = { ...endpoint, host: next.host || endpoint.host, port: next.port };
  // Nodes name each other by address, and have the certificate of the cluster's name.
  const named = profile && { ...profile, serverName: profile.serverName ?? endpoint.host };
  return talk({ ...visit, profile: named }, moved, [...redirects, kind]);
}

async function signIn(wire: Wire, { run, service, password }: Visit): Promise<void> {
  const { username, path } = service;
  if (password !== null || username !== null) {
    const reply = await ask(wire, [
      'AUTH',
      ...(username === null ? [] : [username]),
      password ?? '',
    ]);
    if ('error' in reply) {
      // A server without AUTH repeats the start of the password.
      const words = reply.error.replace(/,? with args beginning.*/s, '');
      throw refusal(run, words, LOGIN_ERROR.test(words) || /auth|password/i.test(words));
    }
  }
  if (Number(path) === 0) return;
  const reply = await ask(wire, ['SELECT', path]);
  if ('error' in reply) throw refusal(run, reply.error, LOGIN_ERROR.test(reply.error));
}

/** RESP2, of which these commands need only strings and errors. */
async function ask(wire: Wire, command: readonly string[]): Promise<Reply> {
  const parts = command.map((part) => `$${Buffer.byteLength(part)}\r\n${part}\r\n`);
  wire.send(Buffer.from(`*${command.length}\r\n${parts.join('')}`));
  if (!'+-$'.includes((await wire.peek(1)).toString('latin1'))) throw notProtocol('Redis’s');
  const line = await wire.readLine();
  if (line.startsWith('-')) return { error: line.slice(1) };
  if (line === '+OK' || line === '+PONG') return { value: Buffer.from(line.slice(1)) };
  if (line === '$-1') return { value: null };
  if (!/^\$\d+$/.test(line)) throw notProtocol('Redis’s');
  return { value: (await wire.read(Number(line.slice(1)) + 2)).subarray(0, -2) };
}
