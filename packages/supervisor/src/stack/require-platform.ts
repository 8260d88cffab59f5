import { TrustMonitorError } from '@trustmonitor/protocol';

/** The supervisor needs signals and process groups, which Windows lacks. */
export function requireServerPlatform(): void {
  if (process.platform !== 'win32') return;
  throw new TrustMonitorError('config.invalid', 'a server needs Linux or macOS', {
    hint: 'on Windows, run this command in WSL',
  });
}
