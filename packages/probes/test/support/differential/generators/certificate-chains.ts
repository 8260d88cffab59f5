/** Certificate chains as servers send them: whole, cut, shuffled, expired, for other names. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import {
  type CertificateOptions,
  type Identity,
  makeAuthority,
  makeCertificate,
  replyOnce,
  startTlsTarget,
} from '@trustmonitor/testkit/targets';
import { startDnsServer } from '../../dns-server.ts';
import { probeAt } from '../../probing.ts';
import { askCurl } from '../curl.ts';
import { type Comparison, type Generator, Random } from '../generator.ts';

const EXPIRED = { validFromDays: -90, validForDays: -2 };

type Options = { -readonly [K in keyof CertificateOptions]?: CertificateOptions[K] };

/** What a chain is made of, and what of it is sent and trusted. */
interface Draft {
  own: Options;
  issuer: Options;
  send: (chain: Chain) => readonly Identity[];
  trust: (chain: Chain) => readonly Identity[];
}

interface Chain {
  readonly own: Identity;
  readonly issuer: Identity;
  readonly root: Identity;
  readonly stranger: Identity;
  /** An expired cross-signature of the root. */
  readonly cross: Identity;
}

type Oddity = (draft: Draft, host: string) => void;

/** A chain has at most one from each group. */
const ODDITIES: readonly Readonly<Record<string, Oddity>>[] = [
  {
    'a wildcard': (draft, host) => (draft.own.names = [host.replace(/^[^.]+/, '*')]),
    'a wildcard for deeper names': (draft, host) => (draft.own.names = [`*.${host}`]),
    'a part of a name as wildcard': (draft, host) => (draft.own.names = [host.replace(/^./, '*')]),
    'a name in capitals': (draft, host) => (draft.own.names = [host.toUpperCase()]),
    'another name': (draft) => (draft.own.names = ['other.test']),
    'several names': (draft, host) => (draft.own.names = ['other.test', '127.0.0.1', host]),
    'a common name only': (draft, host) => (draft.own = { commonName: host, names: [] }),
  },
  {
    expired: (draft) => Object.assign(draft.own, EXPIRED),
    'not valid yet': (draft) => Object.assign(draft.own, { validFromDays: 2 }),
    'an expired intermediate': (draft) => Object.assign(draft.issuer, EXPIRED),
    'an intermediate that is no authority': (draft) => (draft.issuer.isAuthority = false),
  },
  {
    'no intermediate': (draft) => (draft.send = ({ own }) => [own]),
    'the root too': (draft) => (draft.send = ({ own, issuer, root }) => [own, issuer, root]),
    'the wrong order': (draft) => (draft.send = ({ own, issuer, root }) => [own, root, issuer]),
    'a stranger between': (draft) =>
      (draft.send = ({ own, issuer, stranger }) => [own, stranger, issuer]),
    'the intermediate twice': (draft) => (draft.send = ({ own, issuer }) => [own, issuer, issuer]),
    'an expired cross-signed root': (draft) =>
      (draft.send = ({ own, issuer, cross }) => [own, issuer, cross]),
  },
  {
    'trust in the intermediate': (draft) => (draft.trust = ({ issuer }) => [issuer]),
    'trust in the certificate': (draft) => (draft.trust = ({ own }) => [own]),
    'trust in a stranger': (draft) => (draft.trust = ({ stranger }) => [stranger]),
    'trust in two roots': (draft) => (draft.trust = ({ root, stranger }) => [stranger, root]),
  },
];
const ODDS = 0.35;

export const certificateChains: Generator = {
  name: 'certificate chains',
  share: 0.15,
  async compare(seed, count) {
    const behaviours = behavioursOf(new Random(seed), count);
    const contexts = new Map(
      behaviours.map(({ host, sent, key }) => [host, createSecureContext({ cert: sent, key })]),
    );
    const names = await startDnsServer(({ name, type }) => ({
      answers: type === 'A' ? [{ name, type, data: '127.0.0.1' }] : [],
    }));
    const folder = await mkdtemp(join(tmpdir(), 'trustmonitor-roots-'));
    const answer = replyOnce('HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n');
    const target = await startTlsTarget(makeAuthority('no name'), answer, {
      SNICallback: (name, done) => done(null, contexts.get(name)),
    });
    try {
      const fileOf = (i: number): string => join(folder, `${i}.pem`);
      await Promise.all(behaviours.map(({ ca }, i) => writeFile(fileOf(i), ca)));
      const urls = behaviours.map(({ host }) => `https://${host}:${target.port}/`);
      const byCurl = await askCurl(
        urls.map((url, i) => ({ url, options: [`cacert = ${JSON.stringify(fileOf(i))}`] })),
      );
      const comparisons: Comparison[] = [];
      for (const [i, { oddities, ca }] of behaviours.entries()) {
        const attempt = await probeAt(
          { url: urls[i]!, http: { tls: { ca } } },
          { resolver: { servers: [names.address], hostsFile: null } },
        );
        const { exitCode } = byCurl[i]!;
        comparisons.push({
          oddities,
          ours: { outcome: attempt.outcome },
          theirs: { curl: { outcome: exitCode === 0 ? 'up' : 'down' } },
          notes: `${attempt.failure?.class}: ${attempt.failure?.detail}; curl ${exitCode}`,
        });
      }
      return comparisons;
    } finally {
      await Promise.all([target.close(), names.close(), rm(folder, { recursive: true })]);
    }
  },
};

interface Behaviour {
  readonly oddities: readonly string[];
  readonly host: string;
  readonly sent: string;
  readonly key: string;
  readonly ca: string;
}

function behavioursOf(random: Random, count: number): Behaviour[] {
  const names = ODDITIES.map((group) => Object.keys(group));
  const all = names.flat();
  return Array.from({ length: count }, (_, i) => {
    const alone = all[i];
    const oddities =
      alone === undefined
        ? names.flatMap((group) => (random.chance(ODDS) ? [random.pick(group)] : []))
        : [alone];
    return { oddities, ...chainWith(oddities, `shop${i}.test`) };
  });
}

function chainWith(oddities: readonly string[], host: string): Omit<Behaviour, 'oddities'> {
  const draft: Draft = {
    own: { names: [host] },
    issuer: { isAuthority: true },
    send: ({ own, issuer }) => [own, issuer],
    trust: ({ root }) => [root],
  };
  for (const group of ODDITIES) for (const name of oddities) group[name]?.(draft, host);
  const root = makeAuthority(`Root of ${host}`);
  const issuer = makeCertificate({ commonName: `CA of ${host}`, issuer: root, ...draft.issuer });
  const own = makeCertificate({ commonName: 'shop', issuer, ...draft.own });
  const old = makeAuthority(`Old root of ${host}`);
  const cross = makeCertificate({
    commonName: root.commonName,
    keyOf: root,
    issuer: old,
    isAuthority: true,
    ...EXPIRED,
  });
  const chain = { own, issuer, root, stranger: makeAuthority('A stranger'), cross };
  const textOf = (some: readonly Identity[]): string =>
    some.map(({ certificate }) => certificate).join('');
  return { host, key: own.key, sent: textOf(draft.send(chain)), ca: textOf(draft.trust(chain)) };
}
