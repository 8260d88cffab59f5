/** Property tests draw the same cases in every run of the gate; `npm run soak` draws new ones. */
import * as fc from 'fast-check';
import { SEED } from './long-run.ts';

fc.configureGlobal({ seed: SEED });
