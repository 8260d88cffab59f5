#!/usr/bin/env node
// The command of the npm package, and of a checkout.
const { existsSync } = require('node:fs');
const { join } = require('node:path');

const program = join(__dirname, '../dist/program/packages/cli/bin/trustmonitor.js');
if (existsSync(program)) require(program);
else {
  process.stderr.write('This checkout has not been built. Run `npm start` in it first.\n');
  process.exitCode = 2;
}
