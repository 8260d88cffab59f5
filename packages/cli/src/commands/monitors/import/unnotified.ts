/** Asks the router which imported monitors would notify nobody, on a server that has only what the import brings. */
import type { AlertFacts, RoutingConfig } from '@trustmonitor/alerting';
import { forecast } from '@trustmonitor/alerting/routing';
import type { Imported } from '@trustmonitor/import';
import { SILENT_LABEL } from '@trustmonitor/protocol';
import { plural } from '@trustmonitor/cli-base/output/words';

export function describeUnnotified({ monitors, channels }: Imported): string[] {
  const config: RoutingConfig = {
    version: '',
    tree: {},
    channels: new Map(channels.map(({ id }) => [id, { maxItems: 1 }])),
    subjects: new Map(),
    silences: [],
    regionsOut: new Map(),
    mutesOf: () => [],
  };
  const silent = monitors
    .filter(({ enabled }) => enabled !== false)
    .filter(({ labels }) => labels?.[SILENT_LABEL.name] !== SILENT_LABEL.value)
    .map(buildOutage)
    .filter((facts) => forecast(facts, config, 0).reached.length === 0);
  const muted = silent.filter(({ alerts }) => alerts?.length === 0).length;
  const lines: [count: number, rest: string][] = [
    [muted, ': replace or remove `alerts: []`.'],
    [silent.length - muted, ' unless the server has a channel: write `channels`.'],
  ];
  return lines
    .filter(([count]) => count > 0)
    .map(([count, rest]) => `${plural(count, 'monitor')} would notify nobody${rest}`);
}

/** Delays are left out: they do not change who is reached. */
function buildOutage({ alerts }: Imported['monitors'][number]): AlertFacts {
  const atOnce = { afterMs: 0, remindEveryMs: null, onResolve: true };
  return {
    key: 'forecast',
    kind: 'incident',
    severity: 'critical',
    verdict: 'down',
    regionsDown: [],
    monitor: { id: 'imported', group: null, labels: {} },
    dependsOn: [],
    settleMs: 0,
    alerts: alerts?.map(({ notify }) => ({ ...atOnce, notify })) ?? null,
  };
}
