/** The next steps printed once the stack is running. */
import { relative } from 'node:path';
import type { Paint } from '../../platform/output/paint.ts';
import type { Settings } from '../../platform/settings.ts';
import { DEMO_MONITOR_ID } from './demo.ts';
import { secondOpinionLine } from './own-agent.ts';
import type { StackPaths } from '../../platform/data-folder/paths.ts';
import type { StartedStack } from './start.ts';
import { quoted } from '../../platform/quoted.ts';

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
  const lines = [
    '',
    `${paint('bold', 'TrustMonitor is running.')} ${isInContainer ? '`docker stop`' : 'Ctrl-C'} stops it; the next start resumes.`,
    '',
    `  Console  ${paint('bold', stack.signInLink)}`,
    `           ${paint('dim', `(signs you in once; later: ${commandName} console)`)}`,
    `  API      ${stack.apiUrl}`,
    ...stack.coordinatorUrls.slice(1).map((url) => `           ${url}  (another coordinator)`),
    `  Data     ${folder}  (admin token: ${folder}/admin.token, logs: ${folder}/logs)`,
    '',
    ...(stack.demo === null ? [] : ['In the console, choose "Break the shop" for a tour.', '']),
    paint('bold', 'In another terminal:'),
    `  ${isInContainer ? "alias trustmonitor='docker exec -i CONTAINER trustmonitor'" : preparation}`,
  ];
  const file = isInContainer ? '- < monitors.yaml' : 'monitors.yaml';
  const suggestions = stack.demo === null ? suggestForOwnMonitors(file) : DEMO;
  const width = Math.max(...suggestions.map(([command]) => command.length));
  const typed = suggestions.map(
    ([command, what]) => `  ${name} ${command.padEnd(width)}  ${paint('dim', `# ${what}`)}`,
  );
  const advice = stack.isAlone ? ['', secondOpinionLine(name)] : [];
  const browser = stack.noBrowser === null ? [] : ['', paint('dim', stack.noBrowser)];
  return [...lines, ...typed, ...browser, ...advice].join('\n');
}

type Suggestion = readonly [command: string, what: string];

const DEMO: readonly Suggestion[] = [
  ['demo break', 'the demo target answers 503'],
  [`rounds ${DEMO_MONITOR_ID}`, 'watch the regions vote'],
  ['incidents', 'an incident opens within seconds'],
  ['evidence latest > bundle.json', 'download the proof'],
  ['keys root > root.json', 'save the key that verifiers pin'],
  ['verify bundle.json --root root.json', 'check it, with no network'],
  ['demo restore', 'the recovery is signed too'],
  ['demo warn', 'the demo target answers 429'],
  ['warnings', 'a warning opens, and costs no uptime'],
];

const suggestForOwnMonitors = (file: string): readonly Suggestion[] => [
  ['monitors add https://example.com/', 'watch a site'],
  ['monitors', 'list monitors and their status'],
  ['incidents --open', 'what is down now'],
  ['warnings', 'what needs attention soon'],
  [`plan ${file}`, 'what a change to the file would do'],
  [`apply ${file}`, 'apply the change'],
];
