/** Keeps the stack's Node.js processes small. */

/**
 * V8 grows the space for new objects to 32 MB or more, and keeps it. The C library gives each thread
 * an arena, and seldom returns its pages; a large block that is mapped by itself is returned when it is freed. The operator's own settings come first.
 */
export function lightly(env: NodeJS.ProcessEnv): { flags: string[]; env: NodeJS.ProcessEnv } {
  const isChosen = /semi[-_]space[-_]size/.test(env['NODE_OPTIONS'] ?? '');
  return {
    flags: isChosen ? [] : ['--max-semi-space-size=4'],
    env: { MALLOC_ARENA_MAX: '1', MALLOC_MMAP_THRESHOLD_: '131072', ...env },
  };
}
