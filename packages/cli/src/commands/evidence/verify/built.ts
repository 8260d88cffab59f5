/** Loads the bundled verifier if it is up to date. */
import { statSync } from 'node:fs';

const BUILT = new URL('../../../verifier/verifier.js', import.meta.url);

/** Each compilation of its sources rewrites these files. A released package has none. */
const COMPILED = [
  '../../../.tsbuildinfo',
  '../../../../../evidence/dist/.tsbuildinfo',
  '../../../../../evidence/dist/node/.tsbuildinfo',
  '../../../../../protocol/dist/.tsbuildinfo',
  '../../../../../quorum/dist/.tsbuildinfo',
].map((file) => new URL(file, import.meta.url));

interface BuiltVerifier {
  runAsCommand(): Promise<void>;
}

/** Null if the bundle is missing or stale. */
export async function builtVerifier(): Promise<BuiltVerifier | null> {
  const builtMs = modifiedMs(BUILT);
  if (builtMs === null) return null;
  if (COMPILED.some((file) => (modifiedMs(file) ?? 0) > builtMs)) return null;
  return (await import(BUILT.href)) as BuiltVerifier;
}

const modifiedMs = (file: URL): number | null =>
  statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? null;
