/** The next steps printed once the stack is running. */
import { relative } from 'node:path';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import type { Settings } from '@trustmonitor/cli-base/settings';
import { secondOpinionLine } from './own-agent.ts';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import type { StartedStack } from './start.ts';
import { quoted } from '@trustmonitor/cli-base/quoted';

export function renderTour(
  stack: StartedStack,
  paths: StackPaths,
  { commandName, isInContainer }: Settings,
  paint: Paint,
): string {
  const here = relative('.', paths.root) || '.';
  const folder = isInContainer || here.startsWith('..') ? paths.root : here;
  const isOnPath = !commandName.includes(' ');
  const name = isOnPath ? commandName : 'trustmonitor';
  const preparation = isOnPath
    ? `export TM_DATA_DIR=${quoted(paths.root)}`
    : `trustmonitor() { ${commandName} "$@"; }`;
  const first = stack.demo === null ? 'monitors add https://example.com/' : 'monitors';
  const lines = [
    '',
    `${paint('bold', 'TrustMonitor is running.')} ${isInContainer ? '`docker stop`' : 'Ctrl-C'} stops it; the next start resumes.`,
    '',
    `  Console  ${paint('bold', stack.signInLink)}`,
    `           ${paint('dim', `(signs you in once; later: ${name} console)`)}`,
    ...stack.coordinatorUrls.slice(1).map((url) => `           ${url}  (another coordinator)`),
    ...(stack.demo === null ? [] : ['  Tour     In the console, choose "Break the shop".']),
    ...(stack.isDemo ? [`  Demo     To end it and keep what you made: ${name} demo end`] : []),
    ...(stack.isDemo || stack.isSetUp
      ? []
      : [`  Set-up   Not finished: open Settings > Recovery, or run ${name} recovery`]),
    `  Data     ${folder}`,
    '',
    paint('bold', 'In another terminal:'),
    `  ${isInContainer ? "alias trustmonitor='docker exec -i CONTAINER trustmonitor'" : preparation}`,
    `  ${name} ${first}`,
  ];
  const advice = stack.isAlone ? ['', secondOpinionLine(name)] : [];
  const browser = stack.noBrowser === null ? [] : ['', paint('dim', stack.noBrowser)];
  return [...lines, ...browser, ...advice].join('\n');
}
