// Preloaded into the stack's processes. It gives the agents `planned-times.mjs`.
import { register } from 'node:module';
import { isMainThread } from 'node:worker_threads';

const STAND_IN = new URL('planned-times.mjs', import.meta.url).href;

if (isMainThread && process.argv[1]?.endsWith('/agent/src/main.ts')) register(import.meta.url);

export async function resolve(specifier, context, next) {
  const found = await next(specifier, context);
  const isReplaced = found.url.endsWith('/agent/src/run/results.ts');
  return isReplaced && context.parentURL !== STAND_IN ? { ...found, url: STAND_IN } : found;
}
