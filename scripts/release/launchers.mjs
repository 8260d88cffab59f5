// The commands of an archive, which run the program with the Node.js beside them.
export const LAUNCHER = `#!/bin/sh
here=$(dirname "$(readlink -f "$0")")
name=$(basename "$0")
[ "$(command -v "$name")" = "$0" ] || name=$0
TM_COMMAND_NAME=$name exec "$here/node" "$here/packages/cli/bin/trustmonitor.js" "$@"
`;
export const WINDOWS_LAUNCHER = [
  '@setlocal',
  '@set TM_COMMAND_NAME=trustmonitor',
  '@"%~dp0node.exe" "%~dp0packages\\cli\\bin\\trustmonitor.js" %*',
  '',
].join('\r\n');
