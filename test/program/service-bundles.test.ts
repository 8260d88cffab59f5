/** The agent and the coordinator load a module at its first use, which may be in an outage. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { AGENT } from '../support/program.ts';

const START = "linkChunks(chunks, require, lazyBuiltins)('./m0.js');";
const LOAD_OTHERS = `const others = Object.keys(chunks).filter((name) => name !== './m0.js');
  // Those that are imported on demand, each before any other.
  for (const name of others) if (name.startsWith('./m')) linkChunks(chunks, require, lazyBuiltins)(name);
  console.log(others.map(linkChunks(chunks, require, lazyBuiltins)).length);`;

test.each(['agent', 'coordinator'])('every module of the bundled %s can be loaded', (name) => {
  const url = new URL(`../../${name}/dist/main.js`, pathToFileURL(AGENT));
  const input = readFileSync(url, 'utf8')
    .replace('import.meta.url', JSON.stringify(url))
    .replace(START, LOAD_OTHERS);
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module'], {
    input,
    encoding: 'utf8',
  });
  expect(status, stderr.slice(-2_000)).toBe(0);
  expect(Number(stdout)).toBeGreaterThan(100);
});
