/** Input validation without the probes, so that commands that only validate load less. */
export { validateMonitor } from './monitor.ts';
export { writtenAt } from './written-at.ts';
