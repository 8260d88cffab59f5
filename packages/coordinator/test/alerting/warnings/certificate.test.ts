/** When a certificate warns, and when that ends. */
import { DAY_MS } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { emptyObservation } from '../../../../probes/src/observation.ts';
import { T0, iso, watch, type Answer } from '../../support/warning-rounds.ts';

describe('certificate', () => {
  const served = (sha256: string, leftDays: number, lifeDays?: number): Answer => {
    const until = iso(T0 + leftDays * DAY_MS);
    const from = [iso(T0 + (leftDays - (lifeDays ?? 0)) * DAY_MS)];
    const values = { sha256: [sha256], name: ['shop.example'], from, until: [until] };
    return {
      response: { ...emptyObservation(), certificates: [{ sha256, notAfter: until }] },
      ...(lifeDays !== undefined && { findings: [{ code: 'cert_validity', detail: '', values }] }),
    };
  };

  test.each([
    [365, 21.5, false],
    [365, 20.5, true],
    [90, 20.5, true],
    [45, 15, false],
    [45, 11, true],
    [6, 2, false],
    [6, 0.8, true],
    // An hour before Cloudflare and Caddy renew, and when they have failed to.
    [30, 7.04, false],
    [30, 4, true],
    [14, 3.04, false],
    [14, 1.9, true],
    [7, 1.44, false],
    [0.5, 0.04, true],
    // Agents before 0.3.0 report no lifetime.
    [undefined, 15, false],
    [undefined, 11, true],
    [undefined, 2, false],
  ])('of %s days with %s left: %s', (lifeDays, leftDays, isWarned) => {
    expect(watch('certificate').play(5, served('a', leftDays, lifeDays))).toHaveLength(
      Number(isWarned),
    );
  });

  test('of the monitor itself is called a client certificate', () => {
    const findings = served('a', 10.5, 90).findings!.map((one) => ({
      ...one,
      values: { ...one.values, role: ['client'] },
    }));
    expect(watch('certificate').play(5, { findings })).toEqual([
      'The client certificate of shop.example expires in 10 days',
    ]);
  });

  test('names the addresses that serve it, and stays open whichever of them answers', () => {
    const findings = served('a', 2.5, 90).findings!.map((one) => ({
      ...one,
      values: { ...one.values, addresses: ['192.0.2.2', '192.0.2.3'] },
    }));
    const shop = watch('certificate');
    expect(shop.play(9, (region) => ({ ...served(region, 80), findings }))).toHaveLength(1);
    expect(shop.reasons()?.join()).toMatch(/is served at 192.0.2.2, 192.0.2.3$/);
  });

  test('does not end because the address that serves it has stopped answering', () => {
    const shop = watch('certificate', { addresses: 'all' });
    const steps = [{ name: '192.0.2.2', outcome: 'down' }] as never;
    expect(shop.play(3, served('a', 2.5, 90))).toHaveLength(1);
    expect(shop.play(20, { ...served('b', 80), steps })).toEqual([]);
    expect(shop.play(20, served('b', 80))).toEqual(['resolved']);
  });

  test('warns again as the end comes closer, and resolves after a renewal', () => {
    const shop = watch('certificate');
    expect(shop.play(24 * 23, served('a', 22, 90), { everyMs: 3_600_000 })).toEqual(
      [
        'expires in 20 days',
        'expires in 7 days',
        'expires in 3 days',
        'expires on 2026-01-29 12:00 UTC',
        'has expired',
      ].map((when) => `The certificate of shop.example ${when}`),
    );
    expect(shop.play(3, served('b', 120))).toEqual(['resolved']);
  });

  test('resolves after twelve checks with the new one', () => {
    const shop = watch('certificate');
    expect(shop.play(3, served('a', 15, 90))).toHaveLength(1);
    expect(shop.play(11, served('b', 120))).toEqual([]);
    expect(shop.play(1, served('b', 120))).toEqual(['resolved']);
  });

  test.each([
    ['is renewed by itself', 7, 0.9, 0.4, 0],
    ['ends with the leaf', 7, 0.4, 0.4, 1],
    ['lasts for years', 1_800, 10, 0.4, 1],
  ])('of an issuer that %s', (_, lifeDays, leftDays, leafLeftDays, count) => {
    const [leaf, issuer] = [served('a', leafLeftDays, 0.5), served('ca', leftDays, lifeDays)];
    const certificates = [leaf, issuer].flatMap(({ response }) => response!.certificates);
    const findings = [...leaf.findings!, ...issuer.findings!];
    const response = { ...emptyObservation(), certificates };
    expect(watch('certificate').play(5, { response, findings })).toHaveLength(count);
  });

  test('is one message while the old and the new one are served in turn', () => {
    const [shop, often] = [watch('certificate'), { everyMs: 10_000 }];
    const changes = [4, 9, 1, 30, 6, 100, 3].flatMap((newOnes) => [
      ...shop.play(1, served('a', 9, 90), often),
      ...shop.play(newOnes, served('b', 80), often),
    ]);
    expect(changes).toHaveLength(1);
    expect(shop.play(360, served('b', 80), often)).toEqual(['resolved']);
  });

  test('of one address stays open while others answer, and ends with that address', () => {
    const at = (address: string, { response, ...rest }: Answer, addresses = ['a', 'b']) => ({
      ...rest,
      response: { ...response!, address, addresses },
    });
    const shop = watch('certificate');
    expect(shop.play(3, at('b', served('old', 9, 90)))).toHaveLength(1);
    expect(shop.play(300, at('a', served('new', 80)))).toEqual([]);
    expect(shop.play(3, at('a', served('new', 80), ['a']))).toEqual(['resolved']);
  });

  test('warns of a key that browsers refuse', () => {
    const warnings = [{ code: 'cert_key_unsupported', detail: 'it is ECDSA on P-521' }];
    expect(watch('certificate').play(5, { ...served('a', 80), warnings })).toEqual([
      'Chrome and Edge refuse the certificate of https://shop.example/app',
    ]);
  });

  test('stays open while one region sees it, during an outage, and across a restart', () => {
    const shop = watch('certificate');
    const mixed = (region: string) => (region === 'eu' ? served('a', 9, 90) : served('b', 80));
    expect(shop.play(30, mixed)).toHaveLength(1);
    expect(shop.play(30, { outcome: 'down' }, { verdict: 'down' })).toEqual([]);
    shop.restart();
    expect(shop.play(30, mixed)).toEqual([]);
  });

  test('is one warning when it is revoked too, until it is replaced', () => {
    const warnings = [{ code: 'cert_revoked', detail: 'the stapled answer says revoked' }];
    const shop = watch('certificate');
    expect(shop.play(3, { ...served('a', 9, 90), warnings })).toEqual([
      'The certificate of https://shop.example/app is revoked',
    ]);
    expect(shop.play(20, served('a', 9, 90))).toEqual([]);
    expect(shop.play(12, served('b', 80))).toEqual(['resolved']);
  });
});
