/**
 * If Linux allows user namespaces, a plugin runs in separate ones: it does not see the agent's key
 * folder, cannot look into the agent's process, and nothing that it starts outlives it, whatever it
 * does. Elsewhere it has the rights of the agent's user, and `process-tree.ts` looks for what it
 * left.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

export interface Isolation {
  /** The folder that plugins must not see. */
  readonly hidden: string;
}

/** Inherited by all processes: no core files, no large files, and a limit on memory that is written to. */
const LIMITS = 'ulimit -c 0; ulimit -f 20480; ulimit -d "$1" 2>/dev/null; shift';

/** The shell reads nothing but these lines: program and arguments are only passed on. */
const PLAIN = `${LIMITS}; exec "$@"`;
/**
 * An empty folder over the hidden one, and then no rights to take it away again. The shell stays the first
 * process of its namespace: as such, a program would miss signals that it sends itself.
 */
const ISOLATED =
  'mount -t tmpfs -o size=4k,mode=0 none "$1" || exit 125; shift; ' +
  `${LIMITS}; setpriv --no-new-privs --ambient-caps=-all --inh-caps=-all --bounding-set=-all -- "$@"; exit $?`;

const UNSHARE = [
  ...['unshare', '--user', '--map-current-user', '--keep-caps', '--mount'],
  ...['--pid', '--fork', '--kill-child=KILL', '--'],
];

/** What to start, so that `program` runs with so much memory for each process. */
export function launch(
  program: readonly string[],
  memoryBytes: number,
  isolation: Isolation | null,
): readonly [file: string, ...args: string[]] {
  const limit = String(Math.ceil(memoryBytes / 1_024));
  if (isolation === null) return ['/bin/sh', '-c', PLAIN, 'sh', limit, ...program];
  const [file = '', ...args] = UNSHARE;
  return [file, ...args, '/bin/sh', '-c', ISOLATED, 'sh', isolation.hidden, limit, ...program];
}

/** Null where namespaces are not to be had: not on Linux, forbidden, or without util-linux. */
export async function findIsolation(hidden: string): Promise<Isolation | null> {
  if (process.platform !== 'linux') return null;
  const [file, ...args] = launch(['/bin/sh', '-c', 'exit 0'], 2 ** 28, { hidden });
  try {
    await promisify(execFile)(file, args, { timeout: 5_000, killSignal: 'SIGKILL' });
    return { hidden };
  } catch {
    return null;
  }
}
