export { nodeVerifier } from './verifier.ts';
export { generateSigner, type NodeSigner } from './signer.ts';
export { isEncrypted, loadOrCreateSigner, loadSigner, saveSigner } from './key-file.ts';
export { readProofPage, readVerifyPage } from './page.ts';
export { pinnedAuthorities, readCertificates } from './authorities.ts';
export { openTimestamp, timestampRequest, tokenOfResponse } from './timestamp.ts';
export { loadOrCreateCosigner, WITNESS_ALGORITHMS, type WitnessAlgorithm } from './witness-key.ts';
