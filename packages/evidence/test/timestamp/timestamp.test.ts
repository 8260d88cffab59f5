/** Time-stamps by `openssl ts`: valid ones and forgeries. */
// @module-tag scenario
import {
  canonicalBytes,
  decodeUtf8,
  encodeUtf8,
  verifyBundle,
  type VerifyOptions,
} from '@trustmonitor/evidence';
import { nodeVerifier, timestampRequest, tokenOfResponse } from '@trustmonitor/evidence/node';
import * as inBrowser from '@trustmonitor/evidence/x509';
import type { Bundle } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import * as inNode from '../../src/node/timestamps.ts';
import { OPENED, RESOLVED } from '../fixture/attempts.ts';
import { Authority, hasOpenssl, NEEDS_OPENSSL } from '../fixture/authority.ts';
import { AGENTS, T0 } from '../fixture/network.ts';
import { World } from '../fixture/world.ts';

const DATA = encodeUtf8('a checkpoint\n');
const TITLE = `a time-stamp in $where (${NEEDS_OPENSSL})`;
const BACK_ENDS = [
  { where: 'Node', ...inNode },
  { where: 'browsers', ...inBrowser },
];
const stamp = (by: Authority, data = DATA) => tokenOfResponse(by.reply(timestampRequest(data)));

describe.skipIf(because('OpenSSL is not installed', !hasOpenssl)).each(BACK_ENDS)(TITLE, (end) => {
  const { openTimestamp, pinnedAuthorities, readCertificates } = end;
  const pin = (by: Authority, name = 'root') =>
    pinnedAuthorities(readCertificates(by.read(`${name}.pem`), name));
  let authority: Authority;
  /** The operator's own, under the same names. */
  let impostor: Authority;
  beforeAll(() => {
    [authority, impostor] = [new Authority(), new Authority()];
    return () => [authority, impostor].forEach((one) => one.close());
  });

  /** A token that says `time`, signed by any certificate: `openssl ts` would refuse to make it. */
  function resigned(token: Uint8Array, time: string | null, signer = 'tsa'): Uint8Array {
    const info = authority
      .openssl('cms -verify -noverify -inform DER -in input', token)
      .toString('latin1');
    return authority.openssl(
      `cms -sign -cades -binary -nodetach -md sha256 -econtent_type id-smime-ct-TSTInfo -outform DER -in input -signer ${signer}.pem -inkey ${signer}.key -certfile intermediate.pem`,
      Buffer.from(
        info.replace(/\d{14}/, (stated) => time ?? stated),
        'latin1',
      ),
    );
  }

  it('is requested exactly as OpenSSL requests it', () => {
    const theirs = authority.openssl('ts -query -data input -sha256 -cert -no_nonce', DATA);
    expect(Buffer.from(timestampRequest(DATA))).toEqual(theirs);
  });

  it.each([
    {},
    { key: 'rsa:2048', hash: 'sha512', certificateHash: 'sha1' },
    { key: 'ec -pkeyopt ec_paramgen_curve:P-384', hash: 'sha384', certificateHash: 'sha384' },
  ])('has the time that OpenSSL reads, whichever certificate is pinned: %j', (options) => {
    const other = new Authority(options);
    onTestFinished(() => other.close());
    const token = stamp(other);
    const text = other
      .openssl('ts -reply -config config -token_in -in input -text', token)
      .toString();
    const timeMs = Date.parse(/Time stamp: (.*)/.exec(text)![1]!.replace(/\.\d+/, ''));
    for (const name of ['root', 'intermediate', 'tsa']) {
      expect(pin(other, name)(token, DATA)).toEqual({ timeMs, authority: 'tsa' });
    }
    expect(() => openTimestamp(token.with(-1, token.at(-1)! ^ 1), DATA)).toThrow('does not verify');
  });

  it('does not count from another CA, a certificate that is not a CA, or outside its validity', () => {
    expect(pin(authority)(stamp(impostor), DATA)).toBeNull();
    authority.issue('shop', 'server', 'root');
    authority.issue('own', 'stamping', 'shop');
    const token = tokenOfResponse(authority.reply(timestampRequest(DATA), 'own', 'shop'));
    expect(pin(authority)(token, DATA)).toBeNull();
    expect(pin(authority)(resigned(token, null), DATA)).not.toBeNull();
    expect(pin(authority)(resigned(token, '20010101000000'), DATA)).toBeNull();
    expect(() => pin(authority)(resigned(token, null, 'shop'), DATA)).toThrow(
      'not for time-stamping',
    );
  });

  it('is refused for other data, with another time or signature, and cut short', () => {
    const token = Buffer.from(stamp(authority));
    expect(() => openTimestamp(token, DATA.subarray(1))).toThrow('another checkpoint');
    const earlier = Buffer.from(
      token.toString('latin1').replace(/\d{14}/, '20010101000000'),
      'latin1',
    );
    expect(() => openTimestamp(earlier, DATA)).toThrow('does not verify');
    expect(() => openTimestamp(token.with(-1, token.at(-1)! ^ 1), DATA)).toThrow('does not verify');
    for (const length of [0, 1, 3, 100, token.length - 1]) {
      expect(() => openTimestamp(token.subarray(0, length), DATA)).toThrow('not an RFC 3161');
    }
    expect(() => tokenOfResponse(authority.reply(DATA))).toThrow('refused with status 02');
    expect(() => readCertificates(DATA, 'tsa.pem')).toThrow('tsa.pem holds no certificate');
  });

  it('exposes a backdated incident, even if the forger has all keys', () => {
    const world = new World();
    world.authorities = [impostor, authority].map((by) => (data) => stamp(by, data));
    const bundle = JSON.parse(
      decodeUtf8(world.incident(AGENTS, OPENED, RESOLVED)),
    ) as Required<Bundle>;
    const last = (options: Partial<VerifyOptions>, timestamps = bundle.timestamps) => {
      const file = canonicalBytes({ ...bundle, timestamps });
      const { code, ok, detail } = verifyBundle(file, world.root, {
        ...options,
        verifier: nodeVerifier,
      }).checks.findLast((check) => !check.ok || check.code === 'time.authority')!;
      return `${code} ${ok ? 'ok' : 'FAIL'} ${detail}`;
    };
    expect(last({})).toMatch(/^time.authority ok nothing was checked/);
    const authorities = pin(authority);
    expect(last({ authorities })).toMatch(/^time.authority FAIL .* by tsa, not within 2h after it/);

    const lenient = { authorities, maxStampDelayMs: Date.now() - T0 };
    expect(last(lenient)).toMatch(/^time.authority ok time-stamped at \S+ by tsa$/);
    // Without the first record's time-stamp, which dates the start.
    expect(last(lenient, bundle.timestamps.toSpliced(2, 1))).toMatch(/FAIL no pinned authority/);
    const moved = bundle.timestamps.map((one) => ({ ...one, index: 0 }));
    expect(last(lenient, moved)).toMatch(/FAIL \S+ is not leaf 0/);
  });
});
