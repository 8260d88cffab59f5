/** `redis`: signs in, and sends PING or GET. A server that is loading refuses both, although it answers INFO. */
import type { Endpoint } from '../../net/connect.ts';
import { ProbeFailure } from '../../failure.ts';
import { askAside, judgeHealth } from '../health.ts';
import { probeBy, refusal, type Value, type Visit } from '../frame.ts';
import { parseNamedHost } from '../named-host.ts';
import { Wire } from '../wire.ts';
import { CANNOT_SAVE, findImpairment, findRefusal, TRIAL_READ } from './health.ts';
import { ask, type Reply } from './resp.ts';

/** A slot that is migrating takes two. */
const MAX_REDIRECTS = 2;
const LOGIN_ERROR = /^(?:NOAUTH|WRONGPASS|NOPERM|DENIED)\b/;

export const probeRedis = probeBy((visit) => talk(visit, visit.endpoint, []));

/** `redirects`: the answers with which other nodes of a cluster have led here. */
async function talk(visit: Visit, endpoint: Endpoint, redirects: string[]): Promise<Value> {
  const { run, profile } = visit;
  const wire = await Wire.open(run, endpoint, profile);
  await signIn(wire, visit);
  if (redirects.at(-1) === 'ASK') await ask(wire, ['ASKING']);
  const key = visit.option('key');
  const reply = await (key === undefined ? ping(wire, visit) : ask(wire, ['GET', key]));
  if ('value' in reply) {
    if (reply.value === null) throw refusal(run, `the key ${key ?? ''} does not exist`);
    const inspect = async () =>
      (key === undefined ? await findRefusal(wire) : null) ?? findImpairment(wire);
    judgeHealth(run, await askAside(run, inspect));
    return { text: reply.value, isFromDatabase: true };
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

/** PING may be forbidden or renamed, and a server that cannot save refuses it. Reads can still work. */
async function ping(wire: Wire, { run }: Visit): Promise<Reply> {
  const reply = await ask(wire, ['PING']);
  if ('value' in reply || !/^(?:NOPERM|MISCONF|ERR unknown command)\b/.test(reply.error))
    return reply;
  if (reply.error.startsWith('MISCONF')) judgeHealth(run, CANNOT_SAVE);
  const read = await ask(wire, TRIAL_READ);
  if ('value' in read || /^(?:MOVED|ASK)\b/.test(read.error)) return { value: Buffer.from('PONG') };
  if (!read.error.startsWith('NOPERM')) return read;
  if (reply.error.startsWith('MISCONF')) return reply;
  throw new ProbeFailure(
    'unsupported',
    'this user may not PING: grant it +ping, or give a key that it may read as `redis.key`',
  );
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
