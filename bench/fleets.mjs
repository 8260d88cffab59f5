// What the benchmarks of the whole system monitor. Types are in fleets.d.mts.
import { randomBytes } from 'node:crypto';
import { makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';

const SITES = { scheme: 'https', bodyBytes: 30_000, settings: { degradedAfter: '1s' } };

export const FLEETS = {
  real: { ...SITES, hasTrouble: true },
  steady: { ...SITES, hasTrouble: false },
  plain: { scheme: 'http', bodyBytes: 200, settings: {}, hasTrouble: false },
};

export const SLOW_MS = 1_500;
export const FLAP_MS = 60_000;
const FLAPPING = [60, 70, 80];

export function healthOf({ hasTrouble }, site) {
  if (!hasTrouble) return 'healthy';
  if (site % 100 === 50) return 'down';
  if (site % 50 === 25) return 'slow';
  return FLAPPING.includes(site) ? 'flapping' : 'healthy';
}

export const makeBody = ({ bodyBytes }) => randomBytes(bodyBytes / 2).toString('hex');

export function makeIssuer() {
  const root = makeAuthority();
  const issuer = makeCertificate({ commonName: 'Issuer', isAuthority: true, issuer: root });
  function issue(commonName) {
    const { certificate, key } = makeCertificate({ commonName, names: ['127.0.0.1'], issuer });
    return { cert: certificate + issuer.certificate, key };
  }
  return { ca: root.certificate, issue };
}
