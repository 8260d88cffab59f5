/** True in `npm run test:long`. For the size of a test; one that runs only there has the tag `long`. */
export const isLongRun = process.env['TM_LONG'] === '1';
