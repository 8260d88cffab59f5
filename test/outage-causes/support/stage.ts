/** The setting for an outage: a healthy site and its monitors. */
import { until } from '@trustmonitor/testkit/until';
import { expect } from 'vitest';
import type { ApiClient } from '../../support/api-client.ts';
import { openSiteDatabase, type SiteDatabase } from './database.ts';
import type { Dns } from './dns.ts';
import { REGIONS, type Lab } from './lab.ts';
import { ROOT, Site, type Answer } from './site.ts';

export interface Outage {
  /** Names its monitor, service and domain. */
  readonly id: string;
  /** Matches the correct cause. */
  readonly truth: RegExp;
  /** The cause is not visible from outside, so none is expected. */
  readonly isHidden?: true;
  /** Only some regions are hit. */
  readonly isPartial?: true;
  /** Runs before the monitor is created and the outage begins. */
  readonly prepare?: (stage: Stage) => unknown;
  readonly begin: (stage: Stage) => unknown;
}

export interface Environment {
  readonly lab: Lab;
  readonly dns: Dns;
  readonly api: ApiClient;
  readonly databaseUrl: string;
}

const tls = { ca: ROOT.certificate };
const POLL_MS = 500;
const LIMIT_MS = 90_000;

export const eventually = <T>(
  what: string,
  look: () => Promise<T | null | undefined>,
): Promise<T> => until(what, look, LIMIT_MS, POLL_MS);

export class Stage implements AsyncDisposable {
  readonly lab: Lab;
  readonly dns: Dns;
  readonly site: Site;
  /** Settings of the monitor whose cause is judged. */
  monitor: object;
  readonly #id: string;
  readonly #environment: Environment;
  readonly #watched: string[] = [];
  #database: SiteDatabase | null = null;

  constructor(environment: Environment, id: string, place: number) {
    this.#environment = environment;
    this.#id = id;
    this.lab = environment.lab;
    this.dns = environment.dns;
    this.site = new Site(this.lab, id, place);
    this.monitor = this.page('www');
    this.publish(
      ...['www', 'api', 'blog'].map((name, i) => `${name} A ${this.site.address(i + 1)}`),
    );
  }

  /** Settings of a monitor of `www`, `api` or `blog`. */
  page(host: string, path = '/health'): object {
    return { url: `https://${host}.${this.site.domain.name}${path}`, http: { tls } };
  }

  /** Makes the monitor a journey with a step on each of these hosts. */
  visit(...hosts: string[]): void {
    const steps = hosts.map((name) => ({
      name,
      request: { url: `https://${name}.${this.site.domain.name}/${name}`, tls },
    }));
    this.monitor = { type: 'journey', steps };
  }

  publish(...records: string[]): void {
    this.dns.publish(this.site.domain, records);
  }

  /** From now on each request uses PostgreSQL; `failed` is the answer when that throws. */
  async useDatabase(failed: (message: string) => Answer): Promise<void> {
    const database = (this.#database = await openSiteDatabase(this.#environment.databaseUrl));
    this.site.application = async () => {
      const message = await database.use();
      return message === null ? [200, { db: 'ok' }] : failed(message);
    };
  }

  get database(): SiteDatabase {
    if (this.#database === null) throw new Error('call useDatabase in prepare');
    return this.#database;
  }

  deploy({ secondsAgo = 10, service = this.#id } = {}): Promise<void> {
    const deployedAt = new Date(Date.now() - secondsAgo * 1_000).toISOString();
    return this.#create('deployments', { service, version: '2', deployedAt });
  }

  /** Creates a monitor. Returns when each region has seen it up, right after a check that was up. */
  async watch(id: string, settings: object): Promise<void> {
    this.site.startNginx();
    const pace = { interval: '6s', timeout: '4s', confirm: { rounds: 2, after: '5s' } };
    await this.#create('monitors', { id, name: id, labels: { service: id }, ...pace, ...settings });
    this.#watched.push(id);
    await eventually(`${id} to be up`, async () => {
      const { data } = await this.#environment.api.rounds(id);
      const up = data.flatMap(({ votes }) => votes).filter(({ vote }) => vote === 'up');
      const isSteady = data[0]?.verdict === 'up' && data[1]?.verdict === 'up';
      return isSteady && new Set(up.map(({ region }) => region)).size === REGIONS.length
        ? true
        : null;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const id of this.#watched.toReversed())
      await this.#environment.api.call('DELETE', `/v1/monitors/${id}`);
    await this.site.stopNginx();
    this.site.stopApplication();
    await this.#database?.close();
  }

  async #create(kind: string, input: object): Promise<void> {
    const { status, body } = await this.#environment.api.call('POST', `/v1/${kind}`, input);
    expect(status, JSON.stringify(body)).toBe(201);
  }
}
