/** What nearly every component is built from. */
import type { Logger } from 'pino';
import type { Run } from './fleet/clocks/index.ts';
import type { Clocks, TimeDoubts } from './platform/runtime/clock.ts';
import type { CoordinatorConfig } from './config.ts';
import { openFoundations, type Foundations } from './foundations.ts';
import type { LastHost } from './platform/store/connector.ts';
import type { TaskDeps } from './platform/leases/leader-tasks.ts';

export interface Common extends Foundations, TaskDeps, Clocks {
  readonly time: TimeDoubts;
  readonly network: string;
  readonly apiUrl: string;
  readonly retention: CoordinatorConfig['retention'];
  readonly isLogged: boolean;
}

export async function openCommon(
  config: CoordinatorConfig,
  log: Logger,
  run: Run,
  lastHost: LastHost,
  statementTimeoutMs: number | undefined,
): Promise<Common> {
  const foundations = await openFoundations(config, run, lastHost, log, statementTimeoutMs);
  const { network, retention, publicUrl: apiUrl } = config;
  const { time } = run;
  const { clock, settled } = time;
  const isLogged = foundations.transparency !== null;
  return { ...foundations, network, apiUrl, retention, time, clock, settled, log, isLogged };
}
