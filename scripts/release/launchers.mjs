// The commands of an archive, which run the program with the Node.js beside them.
export { LAUNCHER } from '../../packages/coordinator/src/manage/installer/launcher.ts';

export const WINDOWS_LAUNCHER = [
  '@setlocal',
  '@set TM_COMMAND_NAME=trustmonitor',
  '@"%~dp0node.exe" -- "%~dp0packages\\cli\\bin\\trustmonitor.js" %*',
  '',
].join('\r\n');
