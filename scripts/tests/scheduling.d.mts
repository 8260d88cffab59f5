// For vitest.config.ts.
export const WORKERS: number;
