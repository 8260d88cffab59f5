/**
 * Runs chores in a process that ends with them. They load most of the program, which
 * would otherwise take 40 MB for as long as the stack's own process supervises the others.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { fork } from 'node:child_process';
import { ReportedError } from '@trustmonitor/cli-base/exit';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import type { Settings } from '@trustmonitor/cli-base/settings';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { choresScript } from '../scripts.ts';
import type { apiChores } from './api.ts';
import type { NOTICE_CHORES } from './notices.ts';
import type { keyChores } from './keys.ts';
import type { Answer, Failure, Request } from './messages.ts';
import type { updateChores } from './updates.ts';

/** What a stack does only now and then. Each chore is asynchronous, and takes and returns plain data. */
export type Chores = Readonly<
  ReturnType<typeof keyChores> &
    ReturnType<typeof apiChores> &
    ReturnType<typeof updateChores> &
    typeof NOTICE_CHORES
>;

export interface ChoreOptions {
  readonly settings: Settings;
  readonly paths: StackPaths;
  /** For the faults of a monitors file, and the progress of an update. */
  readonly terminal?: Pick<Terminal, 'say'>;
}

export interface OpenChores<C> {
  readonly chores: C;
  /** Ends the chores' waits when `signal` aborts. They then reject with its reason. */
  readonly follow: (signal: AbortSignal) => void;
  /** Ends the process, and rejects what it has not answered. Idempotent. */
  readonly close: () => void;
}

export function openChores<C extends Chores>({
  settings,
  paths,
  terminal,
}: ChoreOptions): OpenChores<C> {
  const environment = { ...settings.environment };
  const child = fork(choresScript(), {
    env: environment,
    execArgv: [],
    serialization: 'advanced',
    // A separate session, so that Ctrl-C reaches only us.
    detached: true,
  });
  const waiting = new Map<number, { resolve(value: unknown): void; reject(why: unknown): void }>();
  let followed: AbortSignal | undefined;
  let lost: Error | undefined;
  let lastId = 0;

  const reasonOr = (error: Error): unknown => (followed?.aborted ? followed.reason : error);
  const send = (request: Request): void => void child.send(request, () => undefined);

  function lose(how: string): void {
    lost ??= new TrustMonitorError('internal', `the process for the stack's chores ${how}`, {
      hint: 'if the machine is out of memory, free some and try again',
    });
    for (const call of waiting.values()) call.reject(reasonOr(lost));
    waiting.clear();
  }

  function take(answer: Answer): void {
    if ('line' in answer) return terminal?.say(answer.line);
    const call = waiting.get(answer.id);
    waiting.delete(answer.id);
    if ('failure' in answer) call?.reject(reasonOr(errorOf(answer.failure)));
    else call?.resolve(answer.value);
  }

  function ask(name: string, args: unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (lost !== undefined) throw reasonOr(lost);
      waiting.set(++lastId, { resolve, reject });
      send({ id: lastId, name, args });
    });
  }

  child.on('message', take);
  child.on('error', (error) => lose(`cannot run (${error.message})`));
  child.on('exit', (code, signal) => lose(`ended with ${signal ?? `exit code ${code ?? '?'}`}`));
  // Without descriptors it has no channel, and reports that as an error.
  if (child.connected) send({ settings: { ...settings, environment }, paths });
  else lose('cannot run');

  const get =
    (_: unknown, name: string) =>
    (...args: unknown[]) =>
      ask(name, args);
  return {
    chores: new Proxy<C>({} as C, { get }),
    follow(signal) {
      followed = signal;
      signal.addEventListener('abort', () => child.connected && send({ isAborted: true }));
    },
    close() {
      if (child.connected) child.disconnect();
    },
  };
}

/** For chores of a running stack, which its stop cuts short. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- A server's chores extend a stack's.
export async function withChores<T, C extends Chores>(
  options: ChoreOptions & { readonly signal: AbortSignal },
  work: (chores: C) => Promise<T>,
): Promise<T> {
  const { signal } = options;
  signal.throwIfAborted();
  const { chores, close } = openChores<C>(options);
  signal.addEventListener('abort', close);
  try {
    return await work(chores);
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}

function errorOf(failure: Failure): Error {
  if (failure.kind === 'reported') return new ReportedError();
  if (failure.kind === 'other') return failure.error;
  return new TrustMonitorError(failure.code, failure.parts, failure.details);
}
