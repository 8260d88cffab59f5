#!/usr/bin/env node
// The command of the npm package. In a checkout, which has its compiled packages, it is that of the checkout.
const { existsSync } = require('node:fs');
const { join } = require('node:path');

const isCompiled = existsSync(join(__dirname, '../packages/cli/dist/main.js'));
require(join(__dirname, isCompiled ? '..' : '../dist/program', 'packages/cli/bin/trustmonitor.js'));
