/**
 * `demo-end.json` asks `up` to end the demo, and then holds the outcome. The console, `demo end` and `--no-demo` write
 * the request.
 *
 *     running (no file) --request--> ending --> ended
 *     ending --a step fails--> failed --request, or the next start--> ending
 */
import { existsSync } from 'node:fs';
import { DEMO_ENDING, DemoResource, parserOf, TrustMonitorError } from '@trustmonitor/protocol';
import { readIfExists, writeAtomically } from './files.ts';
import type { StackPaths } from './paths.ts';

const parser = parserOf(DemoResource, 'input.malformed');

/** Null until the end is requested. */
export async function readDemoEnd({ demoEndFile }: StackPaths): Promise<DemoResource | null> {
  const text = await readIfExists(demoEndFile);
  return text === null ? null : parser.parseJson(text, demoEndFile);
}

export function writeDemoEnd({ demoEndFile }: StackPaths, end: DemoResource): Promise<void> {
  return writeAtomically(demoEndFile, `${JSON.stringify(end)}\n`, 0o644);
}

/** Throws `key.missing`: without the root key, no later start could enrol the machine's own agent. */
export async function requestDemoEnd(paths: StackPaths): Promise<void> {
  if (!existsSync(paths.rootKeyFile)) {
    throw new TrustMonitorError('key.missing', 'ending the demo needs the root key', {
      where: paths.rootKeyFile,
      hint: 'put the root key back there, and try again',
    });
  }
  await writeDemoEnd(paths, DEMO_ENDING);
}
