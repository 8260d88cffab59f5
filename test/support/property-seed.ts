/** Property tests draw the same cases in every `npm test`; `npm run test:long` draws new ones. */
import fc from 'fast-check';

const seed = process.env['TM_PROPERTY_SEED'] ?? '1';
fc.configureGlobal(seed === 'random' ? {} : { seed: Number(seed) });
