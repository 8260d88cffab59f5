#!/usr/bin/env node
// Checked in, so that npm can link the command before the first build. It is CommonJS, because the
// loader of ES modules would be a seventh of a short command's time.
const { existsSync } = require('node:fs');
const { join } = require('node:path');

if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(
    `TrustMonitor needs Node 26 or newer, and this is Node ${process.versions.node}. Install a newer one from nodejs.org.\n`,
  );
  // 1 would read as a failed check or forged evidence.
  process.exit(2);
}

// A checkout has no bundle, and runs the source.
const folder = join(__dirname, '../dist/client');
const loader = join(folder, 'load.cjs');
const isBundled = existsSync(loader);
const bundle = isBundled
  ? require(loader).loadClientBundle(process.argv.slice(2), folder, require)
  : null;

// As for an ES module: a command that never finishes has not succeeded.
const markUnfinished = () => (process.exitCode ??= 13);
process.once('beforeExit', markUnfinished);
void (bundle?.start() ?? import(isBundled ? '../dist/main.js' : '../src/main.ts')).then(() =>
  process.off('beforeExit', markUnfinished),
);
