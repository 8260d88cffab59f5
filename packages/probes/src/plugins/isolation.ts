/**
 * If Linux allows user namespaces, a plugin runs isolated: it cannot see the agent's keys or
 * inspect its process, and no child outlives it. Otherwise only a trusted one runs, with the rights of the
 * agent's user, and `process-tree.ts` finds leftover processes.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

export interface Isolation {
  /** The folders and files that plugins must not see. */
  readonly hidden: readonly string[];
}

/** Inherited by all children: no core dumps, no large files, and limited writable memory. */
const LIMITS = 'ulimit -c 0; ulimit -f 20480; ulimit -d "$1" 2>/dev/null; shift';

/** The shell interprets only this script; the program and its arguments are passed through. */
const PLAIN = `${LIMITS}; exec "$@"`;
/**
 * Covers each hidden path before `--`, then drops the right to uncover it. The shell stays
 * PID 1, because PID 1 ignores the signals that it sends itself.
 */
const ISOLATED =
  'while [ "$1" != -- ]; do if [ -d "$1" ]; then mount -t tmpfs -o size=4k,mode=0 none "$1"; ' +
  'elif [ -e "$1" ]; then mount --bind /dev/null "$1"; fi || exit 125; shift; done; shift; ' +
  `${LIMITS}; setpriv --no-new-privs --ambient-caps=-all --inh-caps=-all --bounding-set=-all -- "$@"; exit $?`;

const UNSHARE = [
  ...['unshare', '--user', '--map-current-user', '--keep-caps', '--mount'],
  ...['--pid', '--fork', '--kill-child=KILL', '--'],
];

/** The command line that runs `program` with a per-process memory limit. */
export function launch(
  program: readonly string[],
  memoryBytes: number,
  isolation: Isolation | null,
): readonly [file: string, ...args: string[]] {
  const limit = String(Math.ceil(memoryBytes / 1_024));
  if (isolation === null) return ['/bin/sh', '-c', PLAIN, 'sh', limit, ...program];
  const [file = '', ...args] = UNSHARE;
  return [
    file,
    ...args,
    '/bin/sh',
    '-c',
    ISOLATED,
    'sh',
    ...isolation.hidden,
    '--',
    limit,
    ...program,
  ];
}

/** Null if namespaces are unavailable: not Linux, not permitted, or no util-linux. */
export async function findIsolation(hidden: readonly string[]): Promise<Isolation | null> {
  if (process.platform !== 'linux') return null;
  const [file, ...args] = launch(['/bin/sh', '-c', 'exit 0'], 2 ** 28, { hidden });
  try {
    await promisify(execFile)(file, args, { timeout: 5_000, killSignal: 'SIGKILL' });
    return { hidden };
  } catch {
    return null;
  }
}
