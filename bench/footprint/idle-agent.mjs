// An installed agent that has no jobs.
import { setTimeout as pause } from 'node:timers/promises';
import { withInstalledAgents } from '../agent/installed.mjs';
import { round } from './figures.mjs';
import { measureUsage } from './usage.mjs';

export function measureIdleAgent({ program, warmUpMs, windowMs }) {
  return withInstalledAgents(program, [process.execPath], async ([pid]) => {
    await pause(warmUpMs);
    const { agent } = await measureUsage({ agent: pid }, windowMs);
    const percent = round((100 * agent.cpuMs) / windowMs, 2);
    return [
      { what: '% of a core, idle installed agent', ours: percent, wanted: 0.3 },
      { what: 'memory in MB, idle installed agent', ours: round(agent.pssMb, 0) },
    ];
  });
}
