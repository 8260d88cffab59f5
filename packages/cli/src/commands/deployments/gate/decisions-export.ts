/** Exports the gate decisions of a period. */
import {
  AuditResource,
  DAY_MS,
  DeploymentResource,
  GateDecision,
  isTrustMonitorError,
} from '@trustmonitor/protocol';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { readEnd, timeOf } from '../../../platform/input/times.ts';
import { trustedRing } from '@trustmonitor/auditor/log/trust';
import { writeOutput } from '../../../platform/output/write-output.ts';
import { formatDecisions, type Requester } from './decisions-document.ts';
import { openDecision } from './decisions-open.ts';
import { pinnedRoot } from '../../evidence/pinned-root.ts';

export interface Options extends ApiOptions {
  readonly service?: string;
  readonly from?: string;
  readonly to?: string;
  readonly verify?: boolean;
  readonly root?: string;
  readonly out?: string;
}

const DEFAULT_PERIOD_MS = 30 * DAY_MS;
const CLOCK_SKEW_MS = 600_000;

export async function exportDecisions(options: Options, context: Context): Promise<void> {
  const { settings, terminal } = context;
  const to = options.to === undefined ? new Date() : new Date(readEnd(options.to));
  const from = options.from ?? new Date(to.getTime() - DEFAULT_PERIOD_MS).toISOString();
  const period = { from: timeOf(from, '--from'), to: to.toISOString() };
  const of = options.service === undefined ? {} : { service: options.service };
  const api = await connectApi(options, settings);
  const ring = options.verify === true ? await trusted(api, options, context) : null;
  const stored = await api.list('/v1/gate/decisions', GateDecision, { ...of, ...period });
  const decisions = stored.map((decision) => openDecision(decision, ring));
  const requesters = await requestersOf(api, { ...of, ...period }, context);
  const rollouts = await listRollouts(api, { ...of, ...period }, context);
  const overrides = new Map(stored.map(({ id, override }) => [id, override]));
  const document = formatDecisions({
    ...period,
    ...of,
    decisions,
    requesters,
    rollouts,
    overrides,
  });
  await writeOutput(options.out, new TextEncoder().encode(document), context);
  const bad = decisions.filter(({ signature }) => signature.state === 'refused');
  if (bad.length === 0) return;
  terminal.say(`${bad.length} of ${decisions.length} decisions do not verify.`);
  context.exitCode = EXIT.failed;
}

async function trusted(api: ApiClient, options: Options, { settings }: Context) {
  const root = await pinnedRoot(options, settings, () => api.keyRings());
  return trustedRing(await api.keyRings(), root);
}

/** The deployments that name their decisions. */
async function listRollouts(
  api: ApiClient,
  query: { readonly service?: string; readonly from: string; readonly to: string },
  { terminal }: Context,
): Promise<DeploymentResource[]> {
  try {
    const all = await api.list('/v1/deployments', DeploymentResource, query);
    return all.filter(({ decisions }) => decisions !== undefined);
  } catch (error) {
    if (!isTrustMonitorError(error, 'auth.forbidden')) throw error;
    terminal.say('The token may not read deployments: rollouts are omitted.');
    return [];
  }
}

/** Audit entries by decision id; null if the token may not read the audit log. */
async function requestersOf(
  api: ApiClient,
  { service, from, to }: { readonly service?: string; readonly from: string; readonly to: string },
  { terminal }: Context,
): Promise<ReadonlyMap<string, Requester> | null> {
  // Entries use the database's clock and decisions the coordinator's, so allow for skew.
  const apart = (at: string, ms: number): string => new Date(Date.parse(at) + ms).toISOString();
  try {
    const entries = await api.list('/v1/audit', AuditResource, {
      action: 'gate.decided',
      from: apart(from, -CLOCK_SKEW_MS),
      to: apart(to, CLOCK_SKEW_MS),
      subject: service,
    });
    return new Map(entries.map((entry) => [String(entry.detail['decision']), entry]));
  } catch (error) {
    if (!isTrustMonitorError(error, 'auth.forbidden')) throw error;
    terminal.say('The token may not read the change history: requesters are omitted.');
    return null;
  }
}
