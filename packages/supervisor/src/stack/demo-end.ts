/**
 * Ends the demo. A request restarts the stack with the machine's own agent beside the demo's, because the demo's agents
 * must cosign their own removal. Each step can be repeated, so the next start completes an end that was interrupted.
 */
import { rm } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { readDemoEnd, writeDemoEnd } from '@trustmonitor/cli-base/data-folder/demo-end';
import type { DemoDescription } from '@trustmonitor/cli-base/data-folder/stack-file';
import type { ApiAddress } from './chores/api.ts';
import type { Chores } from './chores/open.ts';
import type { Member } from './members.ts';
import type { Runtime } from './runtime.ts';
import type { Supervised } from './supervise.ts';

const POLL_MS = 1_000;

/** Resolves when the end is requested. Rejects when the stack stops. */
export async function awaitEndRequest({ paths, signal }: Runtime): Promise<void> {
  while ((await readDemoEnd(paths).catch(() => null))?.state !== 'ending')
    await pause(POLL_MS, undefined, { signal, ref: false });
}

interface Demo {
  readonly agents: readonly Member[];
  readonly shop: DemoDescription | null;
  /** The processes of both. */
  readonly parts: readonly (Supervised | undefined)[];
}

/** Returns whether the demo has ended. After a failure the stack runs on, with what is left of the demo. */
export async function endDemo(
  { agents, shop, parts }: Demo,
  api: ApiAddress,
  chores: Chores,
  runtime: Runtime,
): Promise<boolean> {
  const { paths, step, note, say } = runtime;
  const notes = [...((await readDemoEnd(paths))?.notes ?? [])];
  try {
    await step('demo', async () => {
      const names = agents.map(({ agent }) => agent);
      notes.push(...(await chores.detachFromDemo(api, names, shop)));
      await writeDemoEnd(paths, { state: 'ending', notes });
      await chores.retireDemoAgents(api);
      await Promise.all(parts.map(async (part) => part?.stop()));
      await runtime.published.refresh();
      for (const folder of [paths.demoFolder, ...agents.map((one) => one.dataDirectory)])
        await rm(folder, { recursive: true, force: true });
      return { value: null, summary: 'ended: its shop, monitors and regions are removed' };
    });
  } catch (error) {
    runtime.signal.throwIfAborted();
    const hint = isTrustMonitorError(error) ? ` ${error.hint ?? ''}` : '';
    const why =
      `The demo has not ended: ${error instanceof Error ? error.message : String(error)}.${hint}`.trim();
    say(why, notes);
    await writeDemoEnd(paths, { state: 'failed', notes: [...notes, why] });
    return false;
  }
  for (const line of notes) note(line);
  await writeDemoEnd(paths, { state: 'ended', notes });
  return true;
}
