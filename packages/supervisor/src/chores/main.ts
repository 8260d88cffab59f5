/** The process that `openChores` starts. It ends when the stack disconnects or dies. */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { EXIT, ReportedError } from '@trustmonitor/cli-base/exit';
import { terminalOn } from '@trustmonitor/cli-base/output/terminal';
import { SERVER_CHORES } from '../server/chores.ts';
import { apiChores } from '../stack/chores/api.ts';
import { NOTICE_CHORES } from '../stack/chores/notices.ts';
import { keyChores } from '../stack/chores/keys.ts';
import type { Answer, Failure, Request } from '../stack/chores/messages.ts';
import { updateChores } from '../stack/chores/updates.ts';

const aborting = new AbortController();
const send = (answer: Answer): void => void process.send?.(answer, undefined, {}, () => undefined);
let chores: Readonly<Record<string, (...args: never[]) => Promise<unknown>>> = {};

process.on('disconnect', () => process.exit(EXIT.ok));
if (!process.connected) process.exit(EXIT.ok);

process.on('message', (request: Request) => {
  if ('isAborted' in request) aborting.abort();
  else if ('id' in request) void answer(request.id, request.name, request.args);
  else {
    const { settings, paths } = request;
    const own = terminalOn(process.stdout, process.stderr, settings.environment);
    const terminal = { ...own, say: (line: string) => send({ line }) };
    const context = { settings, terminal, exitCode: EXIT.ok };
    chores = {
      ...keyChores(settings, paths),
      ...apiChores(context, paths, aborting.signal),
      ...updateChores(context),
      ...NOTICE_CHORES,
      ...SERVER_CHORES,
    };
  }
});

async function answer(id: number, name: string, args: unknown[]): Promise<void> {
  try {
    const chore = chores[name];
    if (chore === undefined) throw new Error(`there is no chore "${name}"`);
    send({ id, value: await chore(...(args as never[])) });
  } catch (error) {
    send({ id, failure: failureOf(error) });
  }
}

function failureOf(error: unknown): Failure {
  if (error instanceof ReportedError) return { kind: 'reported' };
  if (isTrustMonitorError(error)) {
    const { code, parts, where, hint, fields } = error;
    const details = { fields, ...(where !== undefined && { where }), ...(hint && { hint }) };
    return { kind: 'coded', code, parts, details };
  }
  // Its cause may hold what cannot be copied.
  const { message, stack } = error instanceof Error ? error : new Error(String(error));
  return { kind: 'other', error: Object.assign(new Error(message), { stack }) };
}
