/** `snmp`: reads one object, by version 1, 2c or 3. */
import { isUtf8 } from 'node:buffer';
import { EventEmitter } from 'node:events';
import { ProbeFailure } from '../failure.ts';
import { askOverUdp, RESEND_AFTER_MS, type Link, type Listener } from '../net/datagrams.ts';
import { withinTime } from '../time-limit.ts';
import { probeBy, refusal, withClient, type Visit } from './frame.ts';

/** The parts of net-snmp that are used here. It has no types. */
interface Library {
  readonly Version: Readonly<Record<string, number>>;
  readonly SecurityLevel: Readonly<Record<string, number>>;
  readonly AuthProtocols: Readonly<Record<string, number>>;
  readonly PrivProtocols: Readonly<Record<string, number>>;
  createSession(target: string, community: string, options: object): Session;
  createV3Session(target: string, user: object, options: object): Session;
}

interface Session extends EventEmitter {
  get(oids: string[], answered: (error: Error | null, found?: Varbind[]) => void): void;
  close(): void;
}

interface Varbind {
  readonly type: number;
  readonly value: Buffer | string | number | boolean | null;
}

const UPTIME = '1.3.6.1.2.1.1.3.0';
const [OPAQUE, COUNTER_64] = [68, 70];
const ABSENCES: Readonly<Record<number, string>> = {
  128: 'No Such Object',
  129: 'No Such Instance',
  130: 'End of MIB View',
};
const LOGIN_ERROR = /digest|user name|security level|decrypt|authori[sz]ation/i;
/** Enough to derive the keys of version 3, which hashes a megabyte for each. */
const MAX_PARSING_MS = 1_000;

export const probeSnmp = withClient(
  // @ts-expect-error -- it has no types, and `Library` describes it
  async () => ((await import('net-snmp')) as { default: Library }).default,
  (library) =>
    probeBy(async (visit) => {
      const oid = (visit.option('oid') ?? UPTIME).replace(/^\./, '');
      const talk = (link: Link<Varbind>) => ask(library, visit, oid, link);
      const { reply } = await askOverUdp(visit.run, visit.endpoint, talk).catch(explainSilence);
      const absence = ABSENCES[reply.type];
      if (absence !== undefined) throw refusal(visit.run, `${absence} at ${oid}`);
      return { text: textOf(reply) };
    }),
);

function explainSilence(error: unknown): never {
  if (!(error instanceof ProbeFailure) || error.failureClass !== 'read_timeout') throw error;
  const detail = 'no answer: the device is down, or ignores this agent, community or key';
  throw new ProbeFailure('read_timeout', detail);
}

function ask(library: Library, visit: Visit, oid: string, link: Link<Varbind>): Listener {
  // In place of the library's own socket, which the guard would not see.
  const socket = Object.assign(new EventEmitter(), {
    send(datagram: Buffer, ...rest: unknown[]) {
      link.send(datagram);
      (rest.at(-1) as () => void)();
    },
    ref: () => undefined,
    unref: () => undefined,
    close: () => void socket.emit('close'),
  });
  const session = openSession(library, visit, {
    dgramModule: { createSocket: () => socket },
    timeout: RESEND_AFTER_MS,
    // The attempt's deadline ends them.
    retries: Number.MAX_SAFE_INTEGER,
    reportOidMismatchErrors: true,
  });
  const malformed = ({ message }: Error) =>
    link.fail(new ProbeFailure('protocol_error', `the answer is not SNMP: ${message}`));
  session.on('error', malformed);
  session.get([oid], (error, [found] = []) => {
    if (found !== undefined) link.done(found);
    else if (error !== null) {
      // This one would quote both communities.
      const words = error.message.replace(/^Community .*/s, 'the answer has another community');
      link.fail(refusal(visit.run, words, LOGIN_ERROR.test(words)));
    }
  });
  return {
    receive: (datagram) =>
      void withinTime('the answer', () => socket.emit('message', datagram), MAX_PARSING_MS),
    stop: () => session.close(),
  };
}

function openSession(library: Library, visit: Visit, options: object): Session {
  const { service, endpoint, password, option } = visit;
  if (service.username === null) {
    const version = library.Version[option('version') ?? '2c'];
    const community = option('community') ?? 'public';
    return library.createSession(endpoint.host, community, { ...options, version });
  }
  const privKey = option('privacyPassword');
  const secured = privKey === undefined ? 'authNoPriv' : 'authPriv';
  const user = {
    name: service.username,
    level: library.SecurityLevel[password === null ? 'noAuthNoPriv' : secured],
    authProtocol: library.AuthProtocols[option('authProtocol') ?? 'sha'],
    authKey: password,
    privProtocol: library.PrivProtocols[option('privacyProtocol') ?? 'aes'],
    privKey,
  };
  return library.createV3Session(endpoint.host, user, options);
}

function textOf({ type, value }: Varbind): string {
  if (!Buffer.isBuffer(value)) return String(value ?? '');
  const hex = value.toString('hex');
  if (type === COUNTER_64) return BigInt(`0x0${hex}`).toString();
  // Net-SNMP's floats, such as the load average.
  if (type === OPAQUE && /^9f7804.{8}$/.test(hex)) {
    return String(Number(value.readFloatBE(3).toPrecision(7)));
  }
  // Some devices end a text with NUL. Other bytes, such as a MAC address, are shown as `00:1a:2b`.
  const text = value.toString().replace(/(?<=[ -~])\0$/, '');
  const isText = isUtf8(value) && !/[^\P{Cc}\t\r\n]/u.test(text);
  return isText ? text : hex.replace(/..(?!$)/g, '$&:');
}
