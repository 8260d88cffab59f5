/** The thread in which a large network rolls up, packs and loads baselines: see `platform/offload/history-thread.ts`. */
import { parentPort, workerData } from 'node:worker_threads';
import { LOAD_HOURS, LOAD_LATENCIES } from './alerting/anomalies/load.ts';
import { ROLL_PASS } from './history/rollups/pass.ts';
import type { ThreadSettings } from './platform/offload/messages.ts';
import { serveTasks } from './platform/offload/serve-tasks.ts';

if (parentPort !== null) {
  serveTasks(parentPort, workerData as ThreadSettings, [ROLL_PASS, LOAD_LATENCIES, LOAD_HOURS]);
}
