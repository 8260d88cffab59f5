/** Says what a change of a region does, before it is made. */
import { route } from '@trustmonitor/client';
import { RegionPlan, TrustMonitorError, type RegionPlanInput } from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';

/** Throws `input.invalid` if the change is refused. */
export async function announcePlan(
  api: ApiClient,
  region: string,
  change: RegionPlanInput,
  say: (line: string) => void,
): Promise<RegionPlan> {
  const plan = await api.post(route('/v1/regions/{region}/plan', { region }), RegionPlan, change);
  for (const line of plan.summary) say(line);
  if (plan.refusal !== null) throw new TrustMonitorError('input.invalid', plan.refusal);
  return plan;
}
