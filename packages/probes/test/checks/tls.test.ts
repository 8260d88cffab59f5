import { exec } from 'node:child_process';
import type tls from 'node:tls';
import { promisify } from 'node:util';
import {
  type Identity,
  makeAuthority,
  makeCertificate,
  startTlsTarget,
} from '@trustmonitor/testkit/targets';
import { describe, expect, it } from 'vitest';
import { type Monitored, probeAt, using, wordFor } from '../support/probing.ts';

const authority = makeAuthority();
const ca = authority.certificate;
const identity = makeCertificate({ commonName: 'leaf', names: ['localhost'], issuer: authority });

describe('tls', () => {
  it('reports chain, version and cipher', async () => {
    const target = await using(startTlsTarget(identity, undefined, { ALPNProtocols: ['h2'] }));
    const assertions = ['cert.daysLeft > 80', 'tls.version == "1.3"', 'tls.cipher contains "TLS_"'];
    const attempt = await probeAt({
      type: 'tls',
      host: 'localhost',
      port: target.port,
      tls: { ca, alpn: ['h2'] },
      assertions,
    });
    expect(attempt.failure).toBeNull();
    expect(attempt.response).toMatchObject({
      tlsVersion: 'TLSv1.3',
      tlsCipher: expect.any(String),
      tlsVerified: true,
    });
  });

  it('checks the configured name', async () => {
    const other = makeCertificate({ commonName: 'x', names: ['service.test'], issuer: authority });
    const target = await using(startTlsTarget(other));
    const named = {
      type: 'tls' as const,
      host: 'localhost',
      port: target.port,
      tls: { ca, serverName: 'service.test' },
    };
    expect(wordFor(await probeAt(named))).toBe('up');
  });

  /** A root, its intermediate, and an expired cross-signature of the root. */
  function makePublicKeyInfrastructure() {
    const root = makeAuthority('Root X1');
    const intermediate = makeCertificate({
      commonName: 'Intermediate R1',
      issuer: root,
      isAuthority: true,
    });
    const expired = { validFromDays: -900, validForDays: -40 };
    const cross = makeCertificate({
      commonName: 'Root X1',
      keyOf: root,
      issuer: makeAuthority('Old Root X3'),
      isAuthority: true,
      ...expired,
    });
    const own = makeCertificate({
      commonName: 'localhost',
      names: ['localhost'],
      issuer: intermediate,
      validForDays: 60,
    });
    return { root, intermediate, cross, own };
  }

  const serving = async (chain: readonly Identity[], options: tls.TlsOptions = {}) => {
    const [first] = chain;
    const certificate = chain.map((one) => one.certificate).join('\n');
    return using(startTlsTarget({ ...first!, certificate }, undefined, options));
  };
  const at = (port: number, settings: Monitored['tls'], more: Partial<Monitored> = {}) =>
    probeAt({ type: 'tls', host: 'localhost', port, tls: settings!, ...more });

  it('counts the days of the path that was verified, not of all that was sent', async () => {
    const { root, intermediate, cross, own } = makePublicKeyInfrastructure();
    const target = await serving([own, intermediate, cross]);
    const assertions = ['cert.daysLeft == 59'];
    const attempt = await at(target.port, { ca: root.certificate }, { assertions });
    expect(attempt.failure).toBeNull();
    // The root comes from what the monitor trusts.
    expect(attempt.response?.certificates).toHaveLength(3);
  });

  it('names a missing intermediate, and what to do', async () => {
    const { root, own } = makePublicKeyInfrastructure();
    const { port } = await serving([own]);
    const { failure } = await at(port, { ca: root.certificate });
    expect(failure).toMatchObject({ class: 'tls_missing_intermediate', attribution: 'target' });
    expect(failure?.detail).toContain(
      'issuer "Intermediate R1": configure it with the whole chain',
    );
  });

  it('trusts a configured certificate, root or not', async () => {
    const { intermediate, own } = makePublicKeyInfrastructure();
    const { port } = await serving([own]);
    expect(wordFor(await at(port, { ca: intermediate.certificate }))).toBe('up');
    expect(wordFor(await at(port, { ca: own.certificate }))).toBe('up');
  });

  it('says which certificate has expired', async () => {
    const root = makeAuthority('Root X1');
    const old = makeCertificate({
      commonName: 'Intermediate R3',
      issuer: root,
      isAuthority: true,
      validFromDays: -90,
      validForDays: -2,
    });
    const own = makeCertificate({ commonName: 'x', names: ['localhost'], issuer: old });
    const { port } = await serving([own, old]);
    const { failure } = await at(port, { ca: root.certificate });
    expect(failure?.class).toBe('tls_cert_expired');
    expect(failure?.detail).toContain('the issuer "Intermediate R3" expired on');
  });

  it.each([
    { names: [], reason: 'browsers ignore its common name "localhost"' },
    { names: ['shop.test'], reason: 'the certificate is for DNS:shop.test, not for localhost' },
  ])('refuses a certificate for $names, as browsers do', async ({ names, reason }) => {
    const own = makeCertificate({ commonName: 'localhost', names, issuer: authority });
    const { port } = await serving([own]);
    const { failure } = await at(port, { ca });
    expect(failure).toMatchObject({ class: 'tls_hostname_mismatch' });
    expect(failure?.detail).toContain(reason);
  });

  it.each([
    ['shop.example.test', '*.example.test', 'up'],
    ['my_shop.example.test', '*.example.test', 'up'],
    ['shop.example.test.', 'shop.example.test', 'up'],
    ['a.shop.example.test', '*.example.test', 'tls_hostname_mismatch'],
    ['example.test', '*.example.test', 'tls_hostname_mismatch'],
    ['shop1.example.test', 'shop*.example.test', 'tls_hostname_mismatch'],
  ])('checks %s against a certificate for %s: %s', async (serverName, name, expected) => {
    const own = makeCertificate({ commonName: 'x', names: [name], issuer: authority });
    const { port } = await serving([own]);
    expect(wordFor(await at(port, { ca, serverName }))).toBe(expected);
  });

  it('gives the same result for a cached chain', async () => {
    const { root, intermediate, own } = makePublicKeyInfrastructure();
    const whole = await serving([own, intermediate]);
    const broken = await serving([own]);
    const trusting = { ca: root.certificate };
    for (const time of ['first', 'second']) {
      expect(wordFor(await at(whole.port, trusting)), time).toBe('up');
      expect(wordFor(await at(whole.port, { ca }))).toBe('tls_cert_untrusted');
      expect(wordFor(await at(whole.port, { ...trusting, serverName: 'x.test' }))).toBe(
        'tls_hostname_mismatch',
      );
      expect(wordFor(await at(broken.port, trusting))).toBe('tls_missing_intermediate');
    }
  });

  it('connects below TLS 1.2 only if configured, and says how', async () => {
    const old = {
      minVersion: 'TLSv1',
      maxVersion: 'TLSv1.1',
      ciphers: 'DEFAULT@SECLEVEL=0',
    } as const;
    const { port } = await serving([identity], old);
    const { failure } = await at(port, { ca });
    expect(failure).toMatchObject({ class: 'tls_handshake' });
    expect(failure?.detail).toContain('does not speak TLS 1.2 to 1.3');
    expect(failure?.detail).toContain('`minVersion: "1.0"`');
    const attempt = await at(port, { ca, minVersion: 1 });
    expect(attempt).toMatchObject({ outcome: 'up', response: { tlsVersion: 'TLSv1.1' } });
  });

  it(
    'accepts a certificate with an empty subject (RFC 5280 section 4.1.2.6)',
    { tags: 'scenario' },
    async () => {
      const { stdout: pem } = await promisify(exec)(
        'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj / -addext subjectAltName=DNS:localhost',
      );
      const certificate = pem.slice(pem.indexOf('-----BEGIN CERTIFICATE'));
      const { port } = await serving([{ ...identity, certificate, key: pem }]);
      expect((await at(port, { ca: certificate })).failure).toBeNull();
    },
  );

  it('honours maxVersion', async () => {
    const { port } = await serving([identity]);
    const attempt = await at(port, { ca, maxVersion: 1.2 });
    expect(attempt.response?.tlsVersion).toBe('TLSv1.2');
    await expect(at(port, { minVersion: 1.3, maxVersion: '1.2' })).rejects.toThrow(
      '/tls/minVersion (1.3) is above maxVersion (1.2)',
    );
  });

  it('connects to servers that support none of the common key exchanges', async () => {
    const target = await serving([identity], { ecdhCurve: 'P-521' });
    const attempt = await at(target.port, { ca });
    expect(attempt.failure).toBeNull();
    expect(attempt.warnings.map(({ detail }) => detail)).toEqual([
      expect.stringContaining('secp521r1'),
    ]);
    expect((await at(target.port, { ca, plainHello: true })).warnings).toEqual([]);
  });

  it('keeps what was seen before the failure', async () => {
    const other = makeCertificate({ commonName: 'x', names: ['other.test'], issuer: authority });
    const target = await using(startTlsTarget(other));
    const attempt = await probeAt({
      type: 'tls',
      host: 'localhost',
      port: target.port,
      tls: { ca },
    });
    expect(attempt.response).toMatchObject({
      address: '127.0.0.1',
      tlsVersion: 'TLSv1.3',
      tlsVerified: false,
      certificates: [{ sha256: expect.stringMatching(/^[0-9a-f]{64}$/) }, {}],
    });
    expect(attempt.phases.connectUs).toBeGreaterThan(0);
    expect(attempt.phases.tlsUs).toBeGreaterThan(0);
    expect(attempt.phases.processingUs).toBeNull();
  });
});
