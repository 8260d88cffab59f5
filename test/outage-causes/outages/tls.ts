import { makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';
import { INTERMEDIATE, ROOT } from '../support/site.ts';
import type { Outage } from '../support/stage.ts';

const EXPIRED = { validFromDays: -91, validForDays: -1 };
const OLD_CA = makeCertificate({
  commonName: INTERMEDIATE.commonName,
  issuer: ROOT,
  keyOf: INTERMEDIATE,
  isAuthority: true,
  ...EXPIRED,
});
const STAGING_CA = makeAuthority('Staging CA');
const NEW = /^the new certificate$/;

export const TLS: readonly Outage[] = [
  { id: 'expired', truth: /^the certificate$/, begin: ({ site }) => site.renew(EXPIRED) },
  {
    id: 'expired-after-deploy',
    truth: /^the certificate$/,
    prepare: (stage) => stage.deploy(),
    begin: ({ site }) => site.renew(EXPIRED),
  },
  {
    id: 'intermediate-expired',
    truth: /^an intermediate/,
    begin: ({ site }) => site.sendChain([OLD_CA]),
  },
  { id: 'renewed-without-chain', truth: NEW, begin: ({ site }) => site.renew({}, []) },
  {
    id: 'renewed-for-other-name',
    truth: NEW,
    begin: ({ site }) => site.renew({ names: ['other.example'] }),
  },
  {
    id: 'renewed-by-staging-ca',
    truth: NEW,
    begin: ({ site }) => site.renew({ issuer: STAGING_CA }, [STAGING_CA]),
  },
  { id: 'not-valid-yet', truth: NEW, begin: ({ site }) => site.renew({ validFromDays: 2 }) },
  {
    id: 'handshake-rejected',
    truth: /TLS/,
    isHidden: true,
    begin: ({ site }) => site.configure('ssl_reject_handshake on;'),
  },
];
