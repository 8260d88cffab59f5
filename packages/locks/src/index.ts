export { adviseOnAccess } from './folder-access.ts';
export { LockHeld, takeLock, type HolderFormat } from './lock-file.ts';
export {
  identityOf,
  isAlive,
  parseIdentity,
  terminate,
  type ProcessIdentity,
} from './process-identity.ts';
