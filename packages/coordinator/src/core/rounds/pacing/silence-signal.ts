/** Coordinators share a server's monitors, so a check comes alone only if all of them keep silent. */
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { notify } from '../../../platform/store/notifications.ts';
import type { Pacer } from './pacer.ts';

/** `me` is this coordinator's id. */
export function sendSilence(
  { database, log }: Pick<TaskDeps, 'database' | 'log'>,
  me: string,
  server: string,
  forMs: number,
): void {
  notify(database, 'silence', [me, forMs, server].join()).catch((err: unknown) =>
    log.debug({ err, server }, 'cannot ask the other coordinators for silence'),
  );
}

export function takeSilence(pacer: Pacer, me: string, payload: string, nowMs: number): void {
  const [by = '', forMs, server = ''] = payload.split(',');
  if (by !== me) pacer.keepSilent(server, Number(forMs), by < me, nowMs);
}
