export { nodeVerifier } from './verifier.ts';
export { deriveSigner, generateSigner, type NodeSigner } from './signer.ts';
export {
  isEncrypted,
  isEncryptedPem,
  loadOrCreateSigner,
  loadSigner,
  parseSigner,
  saveSigner,
} from './key-file.ts';
export { readProofPage, readReportScript, readVerifyPage } from './page.ts';
export { openTimestamp, pinnedAuthorities, readCertificates } from './timestamps.ts';
export { timestampRequest, tokenOfResponse } from '../timestamp/token.ts';
export { loadOrCreateCosigner, WITNESS_ALGORITHMS, type WitnessAlgorithm } from './witness-key.ts';
