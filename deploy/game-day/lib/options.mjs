// The options that all exercises share.
import { parseArgs } from 'node:util';

const OPTIONS = {
  data: { type: 'string', default: process.env.TM_DATA_DIR || '.trustmonitor' },
  url: { type: 'string', default: process.env.TM_URL || undefined },
  'token-file': { type: 'string', default: process.env.TM_TOKEN_FILE || undefined },
  monitor: { type: 'string' },
  region: { type: 'string' },
  break: { type: 'string' },
  restore: { type: 'string' },
  // An alias of --restore.
  mend: { type: 'string' },
  patience: { type: 'string', default: '1' },
  brief: { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
};

const COMMON = `
  --data DIR         data folder of the local stack (default: .trustmonitor)
  --url URL          API of a remote network instead, with --token-file FILE
  --break CMD        shell command that injects the fault: docker compose pause agent-eu-west-1
  --restore CMD      shell command that removes it: docker compose unpause agent-eu-west-1
  --monitor ID       monitor to watch (default: demo-shop)
  --patience N       multiply all timeouts by N (default: 1)

Exit codes: 0 passed, 1 failed, 2 could not start.
The fault is removed at the end, on Ctrl-C and on SIGTERM.`;

/**
 * Exits with 0 for --help and 2 for an unknown option.
 * @param {string} usage what this exercise does, and its own options
 */
export function readOptions(usage) {
  try {
    const { values } = parseArgs({ options: OPTIONS });
    if (values.help) {
      process.stdout.write(`${usage}\n${COMMON}\n`);
      process.exit(0);
    }
    values.restore ??= values.mend;
    const patience = Number(values.patience);
    if (!(patience > 0)) throw new Error('--patience must be a number above 0');
    if ((values.break === undefined) !== (values.restore === undefined)) {
      throw new Error('--break and --restore go together: what is broken must be restored');
    }
    if (values.url !== undefined && values.break === undefined) {
      throw new Error('--url needs the commands --break and --restore');
    }
    return { ...values, patience };
  } catch (error) {
    process.stderr.write(`${error.message}\n\n${usage}\n${COMMON}\n`);
    process.exit(2);
  }
}
