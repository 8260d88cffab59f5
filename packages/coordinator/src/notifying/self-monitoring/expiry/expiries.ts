/** What expires: certificates, keys that the key ring limits, credentials of leaf servers, API tokens and reusable join tokens. */
import type { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { isEphemeral, parseTimestamp, DAY_MS, EXPIRY_WARNING_DAYS } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { ReportKey } from '../../../core/keys/report-key.ts';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectJoinTokens } from '../../../fleet/enrolment/join-tokens-table.ts';
import { selectExpiringTokens } from './tokens-table.ts';
import { endOf, firstAuthorityEnd } from './authorities.ts';
import { certificateChain, type Greeting, type Peer } from './peer-certificate.ts';
import { BackgroundJob, backgroundJob } from '../../../platform/runtime/background-job.ts';
import { polled } from '../../../platform/store/has-rows.ts';
import { listHosts } from '../../../platform/store/database-url.ts';

export interface Ending {
  /** As in `certificate of nats.example:4222`. */
  readonly name: string;
  readonly endsAtMs: number;
  /** Set if users choose the lifetime, so that they are not warned on the first day. */
  readonly issuedAtMs?: number;
}

/** The thresholds in `EXPIRY_WARNING_DAYS` that have been reached. */
export function stepsPassed({ endsAtMs, issuedAtMs = -Infinity }: Ending, nowMs: number): number[] {
  return EXPIRY_WARNING_DAYS.filter(
    (days) => endsAtMs - nowMs <= days * DAY_MS && endsAtMs - issuedAtMs > (days + 1) * DAY_MS,
  );
}

export interface ExpiriesDeps {
  readonly settings: Readonly<
    Record<'natsUrl' | 'natsAdvertise' | 'databaseUrl' | 'publicUrl', string>
  >;
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly reportKey: Pick<ReportKey, 'state'>;
  /** A PEM file with private CAs, if any. */
  readonly authoritiesFile: string | undefined;
  /** By the name in their credential. */
  readonly leaves: ReadonlyMap<string, { readonly expiresAtMs: number }>;
  readonly database: Queryable;
  readonly log: Logger;
}

export class Expiries extends BackgroundJob<ExpiriesDeps> {
  protected readonly plan = { name: 'check-certificates', everyMs: 3_600_000 };
  /** The last known expiries, kept while a server is unreachable. */
  readonly #certificates = new Map<string, number>();
  readonly #chains = new Map<string, readonly X509Certificate[]>();
  #tokens: readonly Ending[] = [];
  readonly #tokenJob = backgroundJob(
    this.deps.log,
    { name: 'read-token-expiries', level: 'debug', everyMs: 10_000 },
    () => this.#readTokens(),
  );

  override start(): void {
    super.start();
    this.#tokenJob.start();
  }

  override async stop(): Promise<void> {
    await Promise.all([super.stop(), this.#tokenJob.stop()]);
  }

  /** Sorted by expiry. */
  get known(): readonly Ending[] {
    const certificates = [...this.#certificates].map(([name, endsAtMs]) => ({ name, endsAtMs }));
    const leaves = [...this.deps.leaves].map(([name, { expiresAtMs }]) => ({
      name: `credential of ${name}`,
      endsAtMs: expiresAtMs,
    }));
    return [...certificates, ...this.#keys(), ...leaves, ...this.#tokens].toSorted(
      (a, b) => a.endsAtMs - b.endsAtMs,
    );
  }

  /** Checks all certificates. */
  async run(): Promise<void> {
    const { settings, authoritiesFile, log } = this.deps;
    await Promise.all(
      peersOf(settings).map(async (peer) => {
        const name = `certificate of ${peer.host}:${peer.port}`;
        try {
          const chain = await certificateChain(peer);
          this.#chains.set(name, chain ?? []);
          this.#note(name, chain && Math.min(...chain.map(endOf)));
        } catch (error) {
          // An address advertised to agents may be unreachable from here.
          log.debug({ err: error }, `the ${name} cannot be read`);
        }
      }),
    );
    if (authoritiesFile === undefined) return;
    const text = await readFile(authoritiesFile, 'utf8').catch(() => null);
    if (text === null) return;
    const served = [...this.#chains.values()].flat();
    this.#note(`authority in ${authoritiesFile}`, firstAuthorityEnd(text, served));
  }

  #note(name: string, endsAtMs: number | null): void {
    if (endsAtMs === null) this.#certificates.delete(name);
    else this.#certificates.set(name, endsAtMs);
  }

  async #readTokens(): Promise<void> {
    const { database, keyRings } = this.deps;
    const apiTokens = await selectExpiringTokens(polled(database));
    // Nothing depends on a join token before its first use.
    const joinTokens = keyRings.ring.voters().some(isEphemeral)
      ? await selectJoinTokens(database)
      : [];
    const describe = (name: string, token: Record<'createdAt' | 'expiresAt', Date>): Ending => ({
      name,
      endsAtMs: token.expiresAt.getTime(),
      issuedAtMs: token.createdAt.getTime(),
    });
    this.#tokens = [
      ...apiTokens.map((token) => describe(`API token ${token.name} (${token.id})`, token)),
      ...joinTokens
        .filter(({ limit }) => limit !== null)
        .map((token) => describe(`join token ${token.id} of ${token.region}`, token)),
    ];
  }

  #keys(): Ending[] {
    const { keyRings, reportKey } = this.deps;
    const { expires, delegation } = keyRings.ring.document;
    const reportEnd = reportKey.state().endsAt;
    return [
      { name: 'key ring', endsAtMs: parseTimestamp(expires) },
      ...(delegation
        ? [{ name: 'enrolment key', endsAtMs: parseTimestamp(delegation.expires) }]
        : []),
      ...(reportEnd === null ? [] : [{ name: 'report key', endsAtMs: parseTimestamp(reportEnd) }]),
    ];
  }
}

const USUAL_PORTS: Readonly<Record<string, [number, Greeting]>> = {
  'https:': [443, 'none'],
  'nats:': [4222, 'nats'],
  'tls:': [4222, 'nats'],
  'postgres:': [5432, 'postgres'],
  'postgresql:': [5432, 'postgres'],
};

function peersOf(settings: ExpiriesDeps['settings']): Peer[] {
  const { natsUrl, natsAdvertise, databaseUrl, publicUrl } = settings;
  const databases = listHosts(databaseUrl).hosts.map(({ url }) => url);
  const urls = [...natsUrl.split(','), ...natsAdvertise.split(','), ...databases, publicUrl];
  const peers = urls.flatMap((text): Peer[] => {
    const url = URL.canParse(text.trim()) ? new URL(text.trim()) : null;
    const usual = USUAL_PORTS[url?.protocol ?? ''];
    // PostgreSQL on a socket has no host.
    if (url === null || usual === undefined || url.hostname === '') return [];
    const [port, greeting] = usual;
    const host = url.hostname.replace(/^\[|\]$/g, '');
    return [{ host, port: url.port === '' ? port : Number(url.port), greeting }];
  });
  return [...new Map(peers.map((peer) => [`${peer.host}:${peer.port}`, peer])).values()];
}
