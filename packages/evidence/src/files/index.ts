/** An entry of its own, so that agents and coordinators do not load a decompressor. */
export { MAX_CONTAINER_BYTES, MAX_FILES, MAX_TOTAL_BYTES } from '../limits.ts';
export { Unpacker, type EvidenceFile, type Unpacked } from './unpacker.ts';
