/** `docker`: asks Docker or Podman about one container. Only its state is read, and never its environment. */
import { request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { codeOf, excerpt, ProbeFailure, socketFailure } from '../failure.ts';
import { connectTo } from '../net/connect.ts';
import { quoteSafely } from '../secrets.ts';
import { asJson, notProtocol, probeBy, refusal, type Visit } from './frame.ts';
import { MAX_ANSWER_BYTES, tooLarge } from './wire.ts';

/** Between two crashes a container is running. Docker counts a start as successful after ten seconds. */
const CRASH_LOOP = { restarts: 3, withinMs: 10_000 };

interface Health {
  readonly Status?: string;
  readonly Log?:
    | readonly { readonly Output?: string; readonly ExitCode?: number; readonly Start?: string }[]
    | null;
}

interface State {
  readonly Status?: string;
  readonly Running?: boolean;
  readonly Paused?: boolean;
  readonly Restarting?: boolean;
  readonly OOMKilled?: boolean;
  readonly ExitCode?: number;
  readonly Error?: string;
  readonly StartedAt?: string;
  readonly Health?: Health | null;
}

/** In nanoseconds. Zero or absent stands for the default. */
interface HealthCheck {
  readonly StartPeriod?: number;
  readonly Interval?: number;
  readonly Timeout?: number;
}

/** Of both the interval and the timeout. */
const USUAL_NS = 30e9;

interface Reply {
  readonly status: number;
  /** By the engine's clock. */
  readonly nowMs: number;
  readonly body: {
    message?: string;
    State?: State | null;
    RestartCount?: number;
    Config?: { Healthcheck?: HealthCheck | null } | null;
  } | null;
}

export const probeDocker = probeBy(async (visit) => {
  const { run, service, endpoint, profile } = visit;
  const isLocal = service.endpoints.length === 0;
  const socket = await (isLocal ? openSocket(visit) : connectTo(run, endpoint, profile));
  const { status, nowMs, body } = await inspect(visit, socket);
  if (status !== 200) {
    const words = typeof body?.message === 'string' ? body.message : `HTTP ${status}`;
    throw refusal(run, words, status === 401 || status === 403);
  }
  const { State: state, RestartCount: restarts = 0 } = body ?? {};
  if (typeof state?.Running !== 'boolean') throw notProtocol('that of Docker or Podman');
  const problem =
    findProblem(state, restarts, nowMs) ??
    findStuckStart(state, restarts, nowMs, body?.Config?.Healthcheck ?? {}) ??
    findIllness(visit, state.Health);
  if (problem !== null) throw refusal(run, `${service.path} ${problem}`);
  return asJson({ status: state.Status, health: state.Health?.Status || 'none', restarts });
});

/** Docker reports `Running` also for a container that is paused or restarting. */
function findProblem(state: State, restarts: number, nowMs: number): string | null {
  const cause = state.OOMKilled === true ? 'out of memory' : state.Error;
  const exit = `exit code ${state.ExitCode ?? 0}${cause ? `, ${cause}` : ''}`;
  if (state.Restarting === true) return `is restarting (${exit})`;
  if (state.Paused === true) return 'is paused';
  if (state.Running !== true) return `is not running: ${state.Status ?? 'stopped'} (${exit})`;
  const isYoung = nowMs - Date.parse(state.StartedAt ?? '') < CRASH_LOOP.withinMs;
  return isYoung && restarts >= CRASH_LOOP.restarts
    ? `is restarting: it has just been started again, after ${restarts} restarts`
    : null;
}

/** A container is `starting` until its first health check, however well it serves. */
function findStuckStart(
  { Health: health, StartedAt = '' }: State,
  restarts: number,
  nowMs: number,
  check: HealthCheck,
): string | null {
  if (health?.Status !== 'starting') return null;
  const startedAtMs = Date.parse(StartedAt);
  const graceNs =
    (check.StartPeriod ?? 0) + (check.Interval || USUAL_NS) + (check.Timeout || USUAL_NS);
  // A watchdog that restarts unhealthy containers leaves their count of restarts at zero.
  const before = (health.Log ?? []).filter(({ Start = '' }) => Date.parse(Start) < startedAtMs);
  const wasIll = before.length > 1 && before.slice(-2).every(({ ExitCode }) => ExitCode !== 0);
  const isExcused =
    nowMs - startedAtMs < graceNs / 1e6 && restarts < CRASH_LOOP.restarts && !wasIll;
  return isExcused ? null : 'is starting: its health check has not passed yet';
}

function findIllness({ run }: Visit, health: State['Health']): string | null {
  if (health?.Status !== 'unhealthy') return null;
  const output = quoteSafely(health.Log?.at(-1)?.Output?.trim() ?? '', run.sensitive);
  return output === '' ? 'is unhealthy' : `is unhealthy: ${excerpt(output, 200)}`;
}

/** A socket gives root on its machine, so only the agent's owner can name one. */
function openSocket({ run, option }: Visit): Promise<Socket> {
  const { containerSockets: allowed = [] } = run.context;
  const path = option('socket') ?? allowed[0];
  if (path === undefined || !allowed.includes(path)) {
    const wanted = path ?? 'a container socket';
    const detail = `this agent may not use ${wanted}: its operator lists sockets in TM_CONTAINER_SOCKETS`;
    throw new ProbeFailure('unsupported', detail);
  }
  const startedAt = performance.now();
  return run.step('connect', (done, fail) => {
    const socket = connect({ path }, () => {
      run.mark('connectUs', startedAt);
      done(socket);
    });
    run.onClose(() => socket.destroy());
    socket.on('error', (error) => {
      const advice = SETUP_ERRORS[codeOf(error)];
      fail(
        advice === undefined
          ? socketFailure(error, 'connect')
          : new ProbeFailure('unsupported', `this agent cannot open ${path}: ${advice}`),
      );
    });
  });
}

/** They say nothing about the container. */
const SETUP_ERRORS: Readonly<Record<string, string>> = {
  ENOENT: 'it does not exist',
  EACCES: 'add the agent’s user to the group that owns it',
};

function inspect({ run, service, endpoint }: Visit, socket: Socket): Promise<Reply> {
  return run.step<Reply>('exchange', (done, fail) => {
    const onError = (error: Error): void =>
      fail(
        codeOf(error).startsWith('HPE_') ? notProtocol('HTTP') : socketFailure(error, 'exchange'),
      );
    const asked = request({
      createConnection: () => socket,
      ...(endpoint.host !== '' && { host: endpoint.host, port: endpoint.port }),
      path: `/containers/${encodeURIComponent(service.path)}/json`,
    });
    asked.on('error', onError).on('response', (response) => {
      const chunks: Buffer[] = [];
      let bytes = 0;
      response.on('error', onError).on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > MAX_ANSWER_BYTES) fail(tooLarge());
        else chunks.push(chunk);
      });
      response.on('end', () =>
        done({
          status: response.statusCode ?? 0,
          nowMs: Date.parse(response.headers.date ?? '') || Date.now(),
          body: parse(Buffer.concat(chunks).toString()),
        }),
      );
    });
    asked.end();
  });
}

/** An error may be plain text, such as that of a request without TLS. */
function parse(text: string): Reply['body'] {
  try {
    return JSON.parse(text) as Reply['body'];
  } catch {
    return /^[^<{]{1,200}$/.test(text) ? { message: text.trim() } : null;
  }
}
