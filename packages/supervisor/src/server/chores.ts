/** The chores of an installed server, beside those of every stack. */
import type { Chores } from '../stack/chores/open.ts';
import { ensureApiCertificate } from './api-certificate.ts';
import { ensureCertificate } from './certificate.ts';
import { ensureDomainCertificates } from './domain-certificates.ts';
import { formerNames } from './former-names.ts';
import { requireDatabase } from './require-database.ts';

export const SERVER_CHORES = {
  requireDatabase,
  ensureCertificate,
  ensureApiCertificate,
  ensureDomainCertificates,
  formerNames,
};

export type ServerChores = Chores & Readonly<typeof SERVER_CHORES>;
