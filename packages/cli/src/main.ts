#!/usr/bin/env node
/**
 * The entry point of the commands that `client-bundle.ts` does not load. Loading separate modules
 * takes longer than `verify` does, so the bundled program has a bundle for it.
 */
import { existsSync } from 'node:fs';
import type * as Verifier from './commands/evidence/verify/verifier.ts';

const VERIFIER = new URL('verifier.js', import.meta.url).href;
const isBundled = (): boolean => existsSync(new URL('client', import.meta.url));

if (process.argv[2] === 'verify' && isBundled())
  await ((await import(VERIFIER)) as typeof Verifier).runAsCommand();
else await (await import('./start.ts')).start();
