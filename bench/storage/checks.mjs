// Steady HTTPS checks, as agents report them and the coordinator closes their rounds.
import { randomBytes } from 'node:crypto';
import { makeUuid7 } from '../../packages/protocol/src/index.ts';
import { DAY_MS } from './database.mjs';

export const REGIONS = ['ap', 'eu', 'us'];
const MEMBERS = REGIONS.map((region) => ({ region, group: region }));
const hex = (bytes) => randomBytes(bytes).toString('hex');
export const some = (from, to) => from + Math.floor(Math.random() * (to - from));

export function targetOf(i) {
  return {
    id: `steady-${i}`,
    check: hex(32),
    body: hex(32),
    address: `203.0.113.${i % 250}`,
    certificates: [some(60, 90), 900].map((days) => ({
      sha256: hex(32),
      notAfter: new Date(Math.floor(Date.now() / DAY_MS + days) * DAY_MS).toISOString(),
    })),
    baseUs: some(20_000, 200_000),
  };
}

function responseOf({ body, address, certificates }, atMs, isChanging) {
  return {
    address,
    addresses: [address],
    family: 4,
    httpVersion: '1.1',
    status: 200,
    headers: {
      'content-type': 'text/html; charset=utf-8',
      date: new Date(atMs).toUTCString(),
      server: 'nginx',
      ...(isChanging ? { 'x-request-id': hex(16) } : {}),
    },
    bodyBytes: 14_021,
    bodySha256: isChanging ? hex(32) : body,
    redirects: [],
    certificates,
    tlsVersion: 'TLSv1.3',
    tlsCipher: 'TLS_AES_256_GCM_SHA384',
    tlsVerified: true,
    dns: null,
    icmp: null,
    failedAssertions: [],
    shape: { headers: body.slice(0, 16), json: null },
  };
}

/** As an https check reports it. `isChanging`: a page that differs each time, with an id for each request. */
export function check(target, atMs, agent, isChanging) {
  const { id: monitor, check: digest, baseUs } = target;
  const id = makeUuid7(atMs, randomBytes(10));
  const [resolveUs, connectUs, tlsUs, transferUs] = [
    some(200, 900),
    some(8, 14) * 1_000 + some(0, 999),
    some(15_000, 24_000),
    some(50, 900),
  ];
  const processingUs = Math.floor(baseUs * (1 + Math.random() / 4));
  const totalUs = resolveUs + connectUs + tlsUs + processingUs + transferUs;
  const result = {
    v: 2,
    network: 'bench',
    agent: agent.name,
    region: agent.region,
    monitor,
    check: digest,
    round: id,
    attempt: 1,
    final: true,
    outcome: 'up',
    startedAt: new Date(atMs + some(2, 9)).toISOString(),
    durationMs: Math.floor(totalUs / 1_000),
    phases: { resolveUs, connectUs, tlsUs, processingUs, transferUs, totalUs },
    response: responseOf(target, atMs + totalUs / 1_000, isChanging),
    selfCheck: { canaries: 'ok', loopDelayUs: some(900, 1_400), queued: 0 },
    failure: null,
    warnings: [],
    timeoutMs: 10_000,
  };
  const closedAtMs = atMs + Math.floor(totalUs / 1_000) + some(20, 4_800);
  const votes = [{ region: agent.region, agent: agent.name, vote: 'up', slow: false }];
  const round = {
    id,
    monitor,
    revision: 1,
    openedAtMs: atMs,
    closedAtMs,
    verdict: 'up',
    required: 2,
    members: MEMBERS,
    votes,
  };
  return { round, result };
}
