/** `@trustmonitor/coordinator/for-commands`: what the command line needs. The index would bundle the whole server into it. */
export {
  notifyCoordinatorDown,
  type CoordinatorDown,
} from './notifying/self-monitoring/notices/coordinator-down.ts';
export { BROWSER_SERVICE, BROWSER_SOCKET } from './manage/installer/browser.ts';
export { COORDINATOR_SETTINGS } from './platform/settings-and-defaults.ts';
export { ensureSharedSecrets } from './platform/runtime/shared-secrets.ts';
export { PROGRAM_PARTS } from './manage/installer/program.ts';
