// For vitest.config.ts.
import type { Plugin } from 'vitest/config';

export const leaveOutLateFiles: Plugin;
