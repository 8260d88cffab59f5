/** Says what a change of a region does, before it is made. */
import { route } from '@trustmonitor/client';
import {
  RegionPlan,
  TrustMonitorError,
  isTrustMonitorError,
  type RegionPlanInput,
} from '@trustmonitor/protocol';
import type { ApiClient } from './client.ts';

/** Throws `input.invalid` if the change is refused. Null for a new public region on a server that has no plans. */
export async function announcePlan(
  api: ApiClient,
  region: string,
  change: RegionPlanInput,
  say: (line: string) => void,
): Promise<RegionPlan | null> {
  let plan: RegionPlan;
  try {
    plan = await api.post(route('/v1/regions/{region}/plan', { region }), RegionPlan, change);
  } catch (cause) {
    if (change.action !== 'add' || !isTrustMonitorError(cause, 'not_found')) throw cause;
    if (change.private === true || change.team !== undefined) {
      throw new TrustMonitorError('input.invalid', 'this server knows no private regions', {
        hint: 'upgrade it to 0.8.0 first',
        cause,
      });
    }
    say('This server is too old to say how quorums change.');
    return null;
  }
  for (const line of plan.summary) say(line);
  if (plan.refusal !== null) throw new TrustMonitorError('input.invalid', plan.refusal);
  return plan;
}
