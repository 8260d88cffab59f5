/** What a stack does only now and then. Each chore is asynchronous, and takes and returns plain data. */
import type { Context } from '../../context.ts';
import { ensureApiCertificate } from '../../server/api-certificate.ts';
import { ensureCertificate } from '../../server/certificate.ts';
import { ensureDomainCertificates } from '../../server/domain-certificates.ts';
import { formerNames } from '../../server/former-names.ts';
import { requireDatabase } from '../../server/require-database.ts';
import type { StackPaths } from '../paths.ts';
import { apiChores } from './api.ts';
import { keyChores } from './keys.ts';

export function choresOf(context: Context, paths: StackPaths, signal: AbortSignal) {
  return {
    ...keyChores(context.settings, paths),
    ...apiChores(context, paths, signal),
    requireDatabase,
    ensureCertificate,
    ensureApiCertificate,
    ensureDomainCertificates,
    formerNames,
  };
}
