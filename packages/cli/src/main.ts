#!/usr/bin/env node
/**
 * The entry point. `verify` uses the bundled verifier if it is built, because loading separate
 * modules would take longer than the verification.
 */
import { readFileSync } from 'node:fs';
import { builtVerifier } from './verify/built.ts';

const verifier = process.argv[2] === 'verify' ? await builtVerifier() : null;
if (verifier === null) {
  const { programOf } = await import('./commands/index.ts');
  const { runProcess } = await import('./run.ts');
  const { installedData } = await import('./server/places.ts');
  // `up` starts a separate stack and never uses a server's data.
  const serverData = process.argv[2] === 'up' ? undefined : installedData();
  const packageFile = readFileSync(new URL('../package.json', import.meta.url), 'utf8');
  await runProcess((JSON.parse(packageFile) as { version: string }).version, programOf, serverData);
} else {
  await verifier.runAsCommand();
}
