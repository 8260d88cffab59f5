/** Runs checks from a server's regions. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import {
  isTrustMonitorError,
  MINUTE_MS,
  TrustMonitorError,
  type CheckEvent,
  type CheckInput,
} from '@trustmonitor/protocol';
import { isDemo } from '../../../platform/output/demo-limit.ts';
import { mentionSharedMachines } from '../../../platform/output/shared-machines.ts';
import type { Checker } from './suite/plan.ts';
import { requireRegions, type RegionFilter } from './target.ts';

/** Other pipelines with the same token may hold all its slots, each for the longest timeout. */
const SLOT_PATIENCE_MS = 10 * MINUTE_MS;
const PAUSE_MS = { first: 100, longest: 2_000 };

export async function openRemote(
  options: ApiOptions,
  filters: readonly RegionFilter[],
  { settings, terminal }: Context,
): Promise<Checker> {
  const api = await connectApi(options, settings).catch((cause: unknown) => {
    if (!isTrustMonitorError(cause, 'stack.not_running')) throw cause;
    const hint = `add --local to check from this machine alone; for regions, ${cause.hint ?? ''}`;
    throw new TrustMonitorError(cause.code, cause.message, { hint, cause });
  });
  return {
    async *check(body) {
      for await (const event of checkWhenFree(api, body)) {
        if (event.type === 'check.started') requireRegions(filters, event.members);
        yield event;
      }
    },
    isDemo: () => isDemo(api),
    mentionMachines: (regions) => mentionSharedMachines(api, terminal, regions),
  };
}

/** The server refuses a check above its limits before it runs anything. */
async function* checkWhenFree(api: ApiClient, body: CheckInput): AsyncGenerator<CheckEvent> {
  const endsAt = performance.now() + SLOT_PATIENCE_MS;
  for (let pauseMs = PAUSE_MS.first; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.longest)) {
    try {
      yield* api.check(body);
      return;
    } catch (error) {
      if (!isTrustMonitorError(error, 'rate.limited') || performance.now() > endsAt) throw error;
    }
    await sleep(pauseMs);
  }
}
