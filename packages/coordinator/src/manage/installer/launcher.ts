/**
 * The command of an archive and of the installed command line, which runs the program with the Node.js beside it.
 * Without `--`, Node.js also reads the program's `--env-file`, and obeys a `NODE_OPTIONS` in it.
 */
export const LAUNCHER = `#!/bin/sh
here=$(dirname "$(readlink -f "$0")")
name=$(basename "$0")
[ "$(command -v "$name")" = "$0" ] || name=$0
TM_COMMAND_NAME=$name exec "$here/node" -- "$here/packages/cli/bin/trustmonitor.js" "$@"
`;
