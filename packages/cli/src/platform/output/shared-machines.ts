/** Says so below a list of regions, if some are only names for one machine. */
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';

/** `shown`: the regions that were printed. Says nothing if the token may not list regions. */
export async function mentionSharedMachines(
  api: Pick<ApiClient, 'regions'>,
  terminal: Pick<Terminal, 'say'>,
  shown: readonly string[],
): Promise<void> {
  if (new Set(shown).size < 2) return;
  const regions = await api.regions().catch(() => []);
  const machines = regions.flatMap(({ region, sharesMachineWith }) => {
    const names = [region, ...sharesMachineWith].filter((name) => shown.includes(name));
    return names.length < 2 ? [] : [names.toSorted().join(', ')];
  });
  for (const names of new Set(machines)) {
    terminal.say(`${names} run on one machine, so they are one point of view.`);
  }
}
