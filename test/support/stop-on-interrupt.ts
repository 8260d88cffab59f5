/**
 * Brokers and databases have sessions of their own, so Ctrl-C does not reach them. They are stopped by listeners for
 * `exit`, which a signal skips. Vitest forbids `process.exit` in a worker, so the event is emitted here.
 * A signal to the runner alone reaches a worker only as `disconnect`.
 */
import { setImmediate } from 'node:timers/promises';
import { beforeEach } from 'vitest';

const INSTALLED = Symbol.for('trustmonitor.stopOnInterrupt');

// A worker runs this before each of its files.
if (!(INSTALLED in process)) {
  Object.assign(process, { [INSTALLED]: true });
  for (const event of ['SIGINT', 'SIGTERM', 'SIGHUP', 'disconnect']) {
    process.once(event, () => {
      process.emit('exit', 1);
      process.kill(process.pid, 'SIGKILL');
    });
  }
}

// Tests that only compute never return to the event loop, where the soak's request to stop arrives.
if (process.env['TM_SEED'] !== undefined) beforeEach(() => setImmediate());
