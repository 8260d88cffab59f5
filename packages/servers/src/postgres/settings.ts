/** `full`: committed data survives a power cut. `none`: skips disk syncs, for tests. */
export type Durability = 'full' | 'none';

const COMMON: Readonly<Record<string, string>> = {
  listen_addresses: '127.0.0.1',
  // TCP only: a socket's path is limited to 107 bytes, which deep folders exceed.
  unix_socket_directories: '',
  // The log is read for messages when a start fails.
  lc_messages: 'C',
  timezone: 'UTC',
};

/* `full` is explicit, so that postgresql.conf cannot weaken it. */
const DURABILITY: Readonly<Record<Durability, Readonly<Record<string, string>>>> = {
  full: { fsync: 'on', synchronous_commit: 'on', full_page_writes: 'on' },
  none: { fsync: 'off', synchronous_commit: 'off', full_page_writes: 'off' },
};

/** Command-line settings override all configuration files. */
export function settingArguments(
  port: number,
  durability: Durability,
  extra: Readonly<Record<string, string>>,
): string[] {
  const settings = { ...COMMON, ...DURABILITY[durability], ...extra, port: String(port) };
  return Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
}
