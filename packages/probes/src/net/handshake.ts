/**
 * Opens a TLS connection with the profile's hello, and with the plain one if only that works.
 *
 * A hello is blamed if it fails or stalls, the plain one passes, and it then fails again, so a flaky server stays flaky.
 * A stalled handshake goes on meanwhile, so a slow server keeps its whole timeout. The agent's controls then say whose
 * fault it is: the target's is one of the run's `browserFailures`, and the agent's own is not held against the target.
 */
import type { SecureContext, TLSSocket } from 'node:tls';
import { ProbeFailure, toProbeFailure } from '../failure.ts';
import type { TlsServer } from '../probe.ts';
import { Run } from '../run.ts';
import { stalledMs } from '../stalls.ts';
import { findUnsupportedKey } from './browser-keys.ts';
import { findUnoffered, type Hello } from './hellos.ts';
import { isHandshakeAlert, isLegacyRefusal } from './tls-failure.ts';
import type { TlsProfile } from './tls-profile.ts';
import { RefusedCertificate, secure } from './verify-peer.ts';

/** The way to a server: direct, or through a proxy. */
export interface Route {
  readonly host: string;
  readonly profile: TlsProfile;
  /** Those that it may lead to. Once it has connected, it leads only to that one. */
  listServers(): readonly TlsServer[];
  /** A new connection, whose handshake has begun. */
  open(run: Run, context: SecureContext): Promise<TLSSocket>;
}

/** Longer than a lost packet takes to be sent again. */
const STALL_MS = 2_000;
const MIN_TRIAL_MS = 1_000;
const SETTING = 'write `plainHello: true` under `tls` (for HTTP, `http.tls`)';
const NEVER = (): Promise<never> => new Promise(() => undefined);

export async function shakeHands(run: Run, route: Route): Promise<TLSSocket> {
  const { hello } = route.profile;
  const watch = run.context.helloWatch;
  if (hello === 'plain') return greet(run, route, hello);
  if (route.listServers().some((one) => watch?.isBlocked(one))) return greetDespiteUs(run, route);
  const [beganAt, rewind] = [performance.now(), run.savepoint()];
  const first = new FirstTry(run, route);
  const trouble = await first.trouble;
  if (trouble === null) {
    if (hello === 'browser') for (const one of route.listServers()) watch?.notePass(one, beganAt);
    return first.socket;
  }
  // An alert is the server's considered answer, and needs no second look.
  if (!isHandshakeAlert(trouble) && !(await first.unlessOver(blamesHello(run, route))))
    return first.socket;
  first.abandon();
  const isOwn = !isHandshakeAlert(trouble) && (await isOwnFault(run, route, beganAt));
  rewind();
  if (isOwn) return greetDespiteUs(run, route);
  const socket = await greet(run, route, 'plain');
  noteDifference(run, route.profile, trouble, socket);
  return socket;
}

/** The key exchange then says nothing about the server. */
async function greetDespiteUs(run: Run, route: Route): Promise<TLSSocket> {
  const socket = await greet(run, route, 'plain').catch((error: unknown) => {
    if (!isHandshakeAlert(error)) throw error;
    const detail = "the server refuses the only TLS hello that this agent's network lets through";
    throw new ProbeFailure('agent_route_failed', detail);
  });
  run.answer.keyExchange = null;
  return socket;
}

function noteDifference(
  run: Run,
  { hello, allowsWeak }: TlsProfile,
  trouble: ProbeFailure,
  socket: TLSSocket,
): void {
  const unoffered = hello === 'browser' ? findUnoffered(socket) : null;
  if (unoffered !== null && allowsWeak) return;
  // In TLS 1.2, the hello must list the curve of the certificate's key. That has a warning of its own.
  const leaf = socket.getPeerX509Certificate();
  if (leaf !== undefined && findUnsupportedKey(leaf) !== undefined) return;
  const detail =
    unoffered === null
      ? 'a small TLS hello works, but not one with a post-quantum key share, as browsers send it: ' +
        `${trouble.message}. A firewall or proxy may refuse its size. To check with the small one, ${SETTING}`
      : `the server needs ${unoffered}, which browsers do not offer. Enable theirs on the server. If it is not meant for browsers, ${SETTING}`;
  run.browserFailures.push(new ProbeFailure('tls_handshake', detail));
}

/** One handshake, or two with a server that lacks secure renegotiation. */
async function greet(
  run: Run,
  route: Route,
  hello: Hello,
  onOpen?: (socket: TLSSocket) => void,
): Promise<TLSSocket> {
  const { host, profile } = route;
  const connect = async (isLegacy: boolean): Promise<TLSSocket> => {
    const socket = await route.open(run, profile.contextFor(hello, isLegacy));
    onOpen?.(socket);
    return secure(run, socket, host, profile);
  };
  try {
    return await connect(false);
  } catch (error) {
    if (!profile.allowsLegacy || !isLegacyRefusal(error)) throw error;
    run.markRefused('tlsUs');
    const socket = await connect(true);
    run.warn(
      'tls_legacy_renegotiation',
      'the server has no secure renegotiation (RFC 5746): browsers open it, clients with OpenSSL 3 ' +
        'do not. To count it as down, write `legacyRenegotiation: false` under `tls`',
    );
    return socket;
  }
}

/** The handshake with the profile's own hello. */
class FirstTry {
  readonly socket: Promise<TLSSocket>;
  /** Null if it passed, or else its failure or stall. Rejects with what no hello can change. */
  readonly trouble: Promise<ProbeFailure | null>;
  readonly #run: Run;
  #opened: TLSSocket | undefined;

  constructor(run: Run, route: Route) {
    this.#run = run;
    const stall = Promise.withResolvers<ProbeFailure>();
    let cancel: (() => void) | undefined;
    this.socket = greet(run, route, route.profile.hello, (socket) => {
      this.#opened = socket;
      cancel ??= afterSilence(Math.min(STALL_MS, run.remainingMs() / 4), () =>
        stall.resolve(new ProbeFailure('tls_handshake', 'it gets no answer')),
      );
    }).finally(() => cancel?.());
    const failure = this.socket.then(
      () => null,
      (error: unknown) => {
        if (run.isStopped || !isOfHandshake(run, error)) throw error;
        return error;
      },
    );
    this.trouble = Promise.race([failure, stall.promise]);
  }

  /** False as soon as it passes after all, or the run ends. */
  unlessOver(blamed: Promise<boolean>): Promise<boolean> {
    const over = this.socket.then(
      () => false,
      () => (this.#run.isStopped ? false : NEVER()),
    );
    return Promise.race([blamed, over]);
  }

  abandon(): void {
    this.#opened?.destroy();
  }
}

/** A stall of this process is not the server's silence. Returns a function that cancels it. */
function afterSilence(waitMs: number, onSilence: () => void): () => void {
  const from = performance.now();
  const look = (): void => {
    const now = performance.now();
    const leftMs = waitMs - (now - from - stalledMs(from, now));
    if (leftMs >= 1) timer = setTimeout(look, leftMs);
    else onSilence();
  };
  let timer = setTimeout(look, waitMs);
  return () => clearTimeout(timer);
}

const isOfHandshake = (run: Run, error: unknown): error is ProbeFailure =>
  run.stage === 'tls' &&
  !(error instanceof RefusedCertificate) &&
  toProbeFailure(error).attribution === 'target';

async function blamesHello(run: Run, route: Route): Promise<boolean> {
  const beganAt = performance.now();
  if ((await tryHello(run, route, 'plain', run.remainingMs() / 2)) !== 'passes') return false;
  const patienceMs = Math.max(MIN_TRIAL_MS, 3 * (performance.now() - beganAt));
  const withinMs = Math.min(patienceMs, run.remainingMs() / 2);
  return (await tryHello(run, route, route.profile.hello, withinMs)) === 'fails';
}

/** A handshake that leaves no trace in `run`, and ends with it. `unknown`: it did not get that far. */
export async function tryHello(
  run: Run,
  route: Route,
  hello: Hello,
  withinMs: number,
): Promise<'passes' | 'fails' | 'unknown'> {
  const { beganAt: _beganAt, startMeter: _startMeter, ...context } = run.context;
  const trial = new Run(context, Math.floor(withinMs));
  run.onClose(() => trial.abort());
  try {
    await greet(trial, route, hello);
    return 'passes';
  } catch (error) {
    if (error instanceof RefusedCertificate) return 'passes';
    return isOfHandshake(trial, error) ? 'fails' : 'unknown';
  } finally {
    trial.close();
  }
}

async function isOwnFault(run: Run, route: Route, beganAt: number): Promise<boolean> {
  const [server] = route.listServers();
  const watch = run.context.helloWatch;
  return (
    server !== undefined && (await watch?.judge(server, beganAt, run.remainingMs() / 2)) === true
  );
}
