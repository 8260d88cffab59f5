#!/usr/bin/env node
/**
 * The entry point of the commands that `client-bundle.ts` does not load. Loading separate modules
 * takes longer than `verify` does, so it runs from a bundle if one is built.
 */
const verifier =
  process.argv[2] === 'verify'
    ? await (await import('./commands/evidence/verify/built.ts')).builtVerifier()
    : null;
if (verifier === null) await (await import('./start.ts')).start();
else await verifier.runAsCommand();
