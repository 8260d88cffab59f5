#!/usr/bin/env node
// A host runs out of CPU, memory and disk: each raises its warning, and none is an outage.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { runExercise } from './lib/exercise.mjs';
import { CannotStart } from './lib/network.mjs';

const USAGE = `Host saturation: a machine runs out of CPU, memory and disk.

  node deploy/game-day/host-saturation.mjs

Expected: each of them raises a warning, and no incident opens. The warnings resolve after recovery.

The agents need the plugin node (docs/plugins.md). The local stack gets a temporary monitor, game-day-host, of
an exporter that this script serves. For a real host, pass its --monitor, and load it with --break.`;

const RESOURCES = ['cpu', 'memory', 'disk'];

await runExercise(USAGE, async (exercise) => {
  const { get, see, holds, breaks, isLocal, options } = exercise;
  if (!isLocal && options.monitor === undefined) {
    throw new CannotStart('with --break, pass --monitor for the host that it loads');
  }
  const host = isLocal ? await watchExporter(exercise) : null;
  const monitor = host?.monitor ?? options.monitor;
  const began = new Date().toISOString();
  const warnings = async () =>
    (await get(`/v1/warnings?monitor=${monitor}&kind=warn&state=open`)).data;

  const restore = await breaks(host?.fault ?? exercise.pausing([]));
  for (const resource of isLocal ? RESOURCES : ['']) {
    const { reason } = await see(
      `a warning opens${resource && ` for ${resource}`}`,
      240,
      async () => (await warnings()).find(({ summary }) => summary.includes(resource)),
    );
    exercise.say(`                      ${reason}`);
  }
  await holds('no incident has opened', async () => {
    return (await get(`/v1/incidents?monitor=${monitor}&from=${began}`)).data.length === 0;
  });
  await restore();
  await see('the warnings resolve', 240, async () => (await warnings()).length === 0);
});

async function watchExporter({ call, get, see, atTheEnd }) {
  if (!(await get('/v1/agents')).data.some(({ plugins }) => plugins?.includes('node'))) {
    throw new CannotStart(
      'no agent has the plugin node: set it up as in docs/plugins.md, and start the stack with TM_PLUGINS_FILE',
    );
  }
  const host = { used: 0.2, busyS: 0, idleS: 0 };
  const exporter = createServer((_request, response) => response.end(scrape(host)));
  await once(exporter.listen(0, '127.0.0.1'), 'listening');
  const monitor = 'game-day-host';
  await call('PUT', `/v1/monitors/${monitor}`, {
    name: 'Game day host',
    type: 'plugin',
    plugin: 'node',
    arguments: { host: '127.0.0.1', port: exporter.address().port },
    interval: '10s',
    warn: ['json($.cpu) < 90', 'json($.memory) < 90', 'json($.disk) < 85'],
    // Instead of a minute.
    warnings: { warn: '1s' },
  });
  await atTheEnd(() => call('DELETE', `/v1/monitors/${monitor}`));
  await see(
    `${monitor} is up`,
    60,
    async () => (await get(`/v1/monitors/${monitor}`)).verdict === 'up',
  );
  const fault = {
    what: 'the host uses 97 % of its CPU, memory and disk',
    break: () => void (host.used = 0.97),
    restore: () => void (host.used = 0.2),
  };
  return { monitor, fault };
}

/** What node_exporter says of such a host. Each scrape counts as one more second. */
function scrape(host) {
  host.busyS += host.used;
  host.idleS += 1 - host.used;
  const disk = '{device="/dev/sda1",fstype="ext4",mountpoint="/"}';
  const [size, free] = [8e9, Math.round(8e9 * (1 - host.used))];
  return `node_cpu_seconds_total{cpu="0",mode="idle"} ${host.idleS}
node_cpu_seconds_total{cpu="0",mode="user"} ${host.busyS}
node_filesystem_avail_bytes${disk} ${free}
node_filesystem_free_bytes${disk} ${free}
node_filesystem_size_bytes${disk} ${size}
node_memory_MemAvailable_bytes ${free}
node_memory_MemTotal_bytes ${size}
`;
}
