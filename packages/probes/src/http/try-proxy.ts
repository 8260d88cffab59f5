/** Tests whether a proxy gets through to a server, for the agent's controls. */
import type { HttpProxy } from '@trustmonitor/protocol';
import { messageOf } from '../failure.ts';
import type { ProbeContext } from '../probe.ts';
import { Run } from '../run.ts';
import { Denial } from './proxy-answers.ts';
import { reachThrough } from './proxy.ts';

/** Null if it does. `isDenied`: its rules forbid the request, which says nothing about its line. Never rejects. */
export async function tryProxy(
  proxy: HttpProxy,
  server: { readonly host: string; readonly port: number },
  context: ProbeContext,
): Promise<{ readonly detail: string; readonly isDenied: boolean } | null> {
  const run = new Run(context, Math.floor(context.deadlineAt - performance.now()));
  try {
    await reachThrough(run, proxy, server);
    return null;
  } catch (error) {
    return { detail: messageOf(error), isDenied: error instanceof Denial };
  } finally {
    run.close();
  }
}
