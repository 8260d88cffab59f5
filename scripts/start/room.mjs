// The memory and disk space that installing and building need. Built-ins only.
import { readFileSync, statfsSync } from 'node:fs';
import { totalmem } from 'node:os';
import { ROOT, StepFailed } from '../steps.mjs';

/** Measured on Linux x64 without the development tools. npm's cache is included. */
const NEEDED_MB = { memory: 340, disk: { install: 600, build: 150 } };
/** With this much, nothing needs to collect its garbage early. */
const PLENTY_MB = 1_200;

export const MEMORY_ADVICE =
  'Stop other programs, or add swap (as root: `fallocate -l 1G /swapfile && chmod 600 /swapfile && ' +
  'mkswap /swapfile && swapon /swapfile`). Or build a package on another machine: see docs/packages.md.';

/** Only Linux tells what is available: elsewhere, the free memory leaves out caches. */
function measureMemory() {
  const limitMb = (process.constrainedMemory() || Infinity) / 1e6;
  if (process.platform !== 'linux') return { memoryMb: totalmem() / 1e6, swapMb: 0 };
  const text = readFileSync('/proc/meminfo', 'utf8');
  const readMb = (name) => (new RegExp(`^${name}: +(\\d+)`, 'm').exec(text)?.[1] * 1_024) / 1e6;
  return { memoryMb: Math.min(readMb('MemAvailable'), limitMb), swapMb: readMb('SwapFree') };
}

/**
 * @param {'install' | 'build'} step the first that is needed
 * @throws StepFailed with what is missing, and what to do
 */
export function requireRoom(step) {
  const { memoryMb, swapMb } = measureMemory();
  if (memoryMb + swapMb < NEEDED_MB.memory) {
    throw new StepFailed(
      `Building TrustMonitor needs ${NEEDED_MB.memory} MB of memory, and ${Math.floor(memoryMb + swapMb)} MB are available.\n${MEMORY_ADVICE}`,
    );
  }
  const { bavail, bsize, blocks } = statfsSync(ROOT);
  const freeMb = Math.floor((bavail * bsize) / 1e6);
  // Some network file systems report no size.
  if (blocks > 0 && freeMb < NEEDED_MB.disk[step]) {
    throw new StepFailed(
      `Building TrustMonitor needs ${NEEDED_MB.disk[step]} MB of disk space, and ${ROOT} has ${freeMb} MB free.\n` +
        'Free some space, or clone the repository onto a larger disk.',
    );
  }
}

/** The environment for npm and the build. Where memory is short, Node.js and esbuild, a Go program, trade time for it. */
export function sizeEnvironment(env = process.env) {
  if (measureMemory().memoryMb >= PLENTY_MB) return { GOGC: '300', GOMEMLIMIT: '600MiB', ...env };
  const NODE_OPTIONS = `--max-old-space-size=144 --max-semi-space-size=1 ${env.NODE_OPTIONS ?? ''}`;
  // npm holds each download in large buffers, which the C library returns only if they are mapped by themselves.
  const npm = {
    npm_config_maxsockets: '3',
    MALLOC_ARENA_MAX: '1',
    MALLOC_MMAP_THRESHOLD_: '65536',
  };
  return { GOMEMLIMIT: '190MiB', ...npm, ...env, NODE_OPTIONS };
}
