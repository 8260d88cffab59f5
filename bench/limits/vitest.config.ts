import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    root: '.',
    include: ['bench/limits/main.ts'],
    globalSetup: ['packages/testkit/src/servers/global-setup.ts', 'test/support/program-setup.ts'],
    setupFiles: ['test/support/stop-on-interrupt.ts'],
    testTimeout: 3_600_000,
    hookTimeout: 120_000,
    reporters: ['dot'],
  },
});
