/** `trustmonitor doctor` */
import {
  BorrowedPlacesResource,
  GapResource,
  JoinTokenSummary,
  MailShortfalls,
  MonitorResource,
  NoticeResource,
  WitnessesResource,
  isTrustMonitorError,
  SharingResource,
} from '@trustmonitor/protocol';
import { diagnose, fail, worst, type Finding } from '@trustmonitor/protocol/diagnosis';
import { Command } from 'commander';
import { ApiClient } from '@trustmonitor/cli-base/api/client';
import { localPaths, locateApi, type ApiOptions } from '@trustmonitor/cli-base/api/locate';
import { queryReplicas } from '../../../platform/api/replicas.ts';
import { nullIfWithheld } from '../../../platform/api/withheld.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { withApiData, type ApiDataOptions } from '../../../platform/input/options.ts';
import { asInstalled, exitCodeOf } from '../../../platform/output/report-error.ts';
import type { Settings } from '@trustmonitor/cli-base/settings';
import { hasOwnAgent } from '@trustmonitor/supervisor/stack/own-agent';
import { examineConnection } from './connection.ts';
import { openInvitations } from '../../evidence/keys/invited/invitations.ts';
import { heldRootFindings } from './held-root.ts';
import { examineMachine } from './machine.ts';
import { examinePing } from './ping.ts';
import { renderFindings } from './render.ts';

const HELP = `
Exit codes: 0 nothing is wrong (there may be warnings)   1 something is wrong
            5 nothing answers
`;

export function command(context: Context): Command {
  return withApiData(new Command('doctor'))
    .addHelpText('after', HELP)
    .action(async (options: ApiDataOptions) => {
      const { terminal, settings } = context;
      const { findings, exit } = await examine(options, settings);
      if (options.json === true) terminal.json({ level: worst(findings), findings });
      else terminal.print(asInstalled(renderFindings(findings, terminal.paint), settings));
      context.exitCode = exit;
    });
}

async function examine(options: ApiOptions, settings: Settings) {
  const isElsewhere = options.url !== undefined || settings.apiUrl !== null;
  const replicas = await queryReplicas(options, settings);
  // Local findings do not apply to a remote API, except those about the CLI itself.
  const paths = localPaths(options, settings);
  const machine = await examineMachine(paths, replicas);
  if (hasOwnAgent(paths)) machine.push(...(await examinePing(settings)));
  const local = isElsewhere ? machine.filter(({ name }) => name === 'node') : machine;
  local.push(...(await heldRootFindings(openInvitations(options, settings))));
  try {
    const findings = [...(await askNetwork(options, settings)), ...local];
    return { findings, exit: worst(findings) === 'fail' ? EXIT.failed : EXIT.ok };
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    const advice = error.hint ?? 'see docs/errors.md for this code';
    const api = fail('api', `${error.message} (${error.code})`, advice);
    return { findings: [api, ...local], exit: exitCodeOf(error.code) };
  }
}

async function askNetwork(options: ApiOptions, settings: Settings): Promise<Finding[]> {
  const location = await locateApi(options, settings);
  const api = new ApiClient(location);
  const began = Date.now();
  const system = await api.system();
  const tookMs = Date.now() - began;
  const connection = examineConnection({
    system,
    version: settings.version,
    url: location.url.origin,
    tookMs,
    nowMs: began + tookMs / 2,
  });
  const network = diagnose({
    system,
    agents: await api.agents(),
    openNotices: await api.list('/v1/notices', NoticeResource, { state: 'open' }),
    // The token may lack the scope, and early releases lack the filter.
    unknownMonitors: await api
      .list('/v1/monitors', MonitorResource, { verdict: 'unknown' })
      .catch(() => null),
    borrowed: await api.get('/v1/borrowed-places', BorrowedPlacesResource).catch(() => null),
    gaps: await api.list('/v1/gaps', GapResource).catch(nullIfWithheld),
    witnesses: await api.get('/v1/log/witnesses', WitnessesResource).catch(nullIfWithheld),
    joinTokens: await api.list('/v1/agents/join-tokens', JoinTokenSummary).catch(nullIfWithheld),
    sharing: await api.get('/v1/sharing', SharingResource).catch(() => null),
    mail: await api.get('/v1/mail-shortfalls', MailShortfalls).catch(() => null),
  });
  return [...connection, ...network];
}
