/** Runs `promtool check metrics` if it is installed (Debian package prometheus). */
import { spawnSync } from 'node:child_process';

/** Returns promtool's complaints, empty if there are none. Null if promtool is missing. */
export function promtoolCheck(exposition: string): string | null {
  const { error, status, stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], {
    input: exposition,
    encoding: 'utf8',
  });
  if (error !== undefined && 'code' in error && error.code === 'ENOENT') return null;
  if (error !== undefined) throw error;
  return status === 0 ? '' : `${stdout}${stderr}`;
}
