// Preloaded into a stack's processes by `month.mjs`. On SIGUSR2, each collects its garbage and writes what it retains.
const { readdirSync, renameSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { getHeapSpaceStatistics, setFlagsFromString } = require('node:v8');
const { runInNewContext } = require('node:vm');

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc');

process.on('SIGUSR2', () => {
  // Buffers are freed one collection later than their objects.
  collect();
  collect();
  const bytes = getHeapSpaceStatistics()
    .filter((space) => !space.space_name.startsWith('code'))
    .reduce((sum, space) => sum + space.space_used_size, process.memoryUsage().arrayBuffers);
  const file = join(process.env.TM_CENSUS, String(process.pid));
  const descriptors = readdirSync('/proc/self/fd').length;
  writeFileSync(`${file}.tmp`, JSON.stringify({ bytes, descriptors }));
  renameSync(`${file}.tmp`, file);
});
