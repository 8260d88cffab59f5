/** The tag `long` skips its test outside the soak, but Vitest lets a `skipIf(false)` override that. */
import { beforeEach } from 'vitest';
import { isLongRun } from './long-run.ts';

beforeEach(({ task, skip }) => skip(!isLongRun && task.tags?.includes('long') === true));
