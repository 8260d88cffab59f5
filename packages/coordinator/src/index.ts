export { readConfig, type CoordinatorConfig } from './config.ts';
export { RUNBOOK_NAMES, findRunbookFile } from './messages/runbooks.ts';
export {
  notifyCoordinatorDown,
  type CoordinatorDown,
} from './notifying/self-monitoring/notices/coordinator-down.ts';
export { startCoordinator, type RunningCoordinator } from './coordinator.ts';
export { BROWSER_SERVICE, BROWSER_SOCKET } from './manage/installer/browser.ts';
export { COORDINATOR_SETTINGS, type SettingDescription } from './platform/settings-and-defaults.ts';
export { ensureSharedSecrets, type SharedSecretFiles } from './platform/runtime/shared-secrets.ts';
