/** The DER reader, for the probes' revocation checks. */
export { contentOf, type Der, itemsOf, oidOf, readDer, TAG, timeMsOf, writeDer } from './der.ts';
