/** The requests of a service's last minute, by client and path, in steps of ten seconds. Memory is bounded. */
import { isIP } from 'node:net';
import {
  clientName,
  networkName,
  type ClientLoad,
  type Load,
  type SteppedLoad,
} from '@trustmonitor/alerting';
import { TRAFFIC_STEP_MS } from '@trustmonitor/protocol';
import { claimsToCrawl } from '../crawlers.ts';
import { isProbe, type LoggedRequest } from '../lines/request.ts';
import type { Route } from './client.ts';
import { Forwarders, detached } from './forwarders.ts';

export type CountedRequest = Pick<LoggedRequest, 'status' | 'path' | 'userAgent'> &
  Partial<Pick<LoggedRequest, 'durationUs'>>;
export type CountedRoute = Pick<Route, 'isForwarded' | 'speaksFor'>;

/** What shows whether the ban of an address or network works. Times are those at which a request began. */
export interface Activity {
  /** The last request that was answered, other than with 403. */
  servedAtMs: number;
  /** The last that was answered with 403, as a deny list does. */
  deniedAtMs: number;
  /** Whether any came through a trusted proxy. */
  isForwarded: boolean;
}

export interface Client extends ClientLoad {
  /** Its full address, if its user agent is a search engine's. */
  readonly crawler: string | null;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };
interface Count extends Mutable<Omit<Client, 'steps'>>, Activity {
  probes: number;
  /** Hashes of the first paths that it did not find. */
  missing?: number[];
}

interface Bucket {
  readonly at: number;
  readonly all: Mutable<Load>;
  readonly clients: Map<string, Count>;
  readonly paths: Map<string, number>;
}

const STEPS = 6;
/** Per step. A flood from more clients still shows in the total. */
const MAX_CLIENTS = 50_000;
const MAX_PATHS = 1_000;
const MAX_PATH_CHARS = 60;
/** Per client and step. Beyond this, the probe user agent is assumed to be forged. */
const FREE_PROBES = 1_000;
/** A browser asks for these because a page names them, so a missing one is the site's fault. */
const ASSET = /\.(?:a?png|avif|css|gif|ico|jpe?g|m?js|map|mp4|otf|svg|ttf|web[mp]|woff2?)$/i;
/** Per client and step. A scanner tries many paths, and a broken gallery the same few: `/thumb?id=7`. */
const MAX_MISSING_PATHS = 4;
/** 499 is nginx's code for a client that gave up waiting. */
const isRejected = ({ status, path }: CountedRequest): boolean =>
  status >= 400 && status < 499 && !(status === 404 && ASSET.test(path ?? ''));
/** Connections that were cut or have timed out, as a ban does to those that are open. */
const UNANSWERED: ReadonlySet<number> = new Set([0, 101, 400, 408, 444, 499]);
const IDLE: Activity = { servedAtMs: -Infinity, deniedAtMs: -Infinity, isForwarded: false };

export class RequestWindow {
  readonly forwarders = new Forwarders();
  /** Oldest first. */
  #steps: Bucket[] = [];

  add(atMs: number, address: string | null, request: CountedRequest, route?: CountedRoute): void {
    const step = this.#step(Math.floor(atMs / TRAFFIC_STEP_MS) * TRAFFIC_STEP_MS);
    if (step === null) return;
    const client = address === null ? null : countOf(step, address);
    if (client !== null) {
      noteActivity(client, atMs, request, route?.isForwarded === true);
      if (route?.speaksFor) this.forwarders.note(client, route.speaksFor, atMs);
    }
    if (isProbe(request) && (client === null || ++client.probes <= FREE_PROBES)) return;
    const errors = Number(isRejected(request) && !missesAgain(client, request));
    step.all.requests += 1;
    step.all.errors += errors;
    if (request.path !== null) countPath(step, request.path.slice(0, MAX_PATH_CHARS));
    if (client === null || address === null) return;
    client.requests += 1;
    client.errors += errors;
    if (client.crawler === null && claimsToCrawl(request.userAgent))
      client.crawler = detached(address);
  }

  minute(nowMs: number): { readonly all: SteppedLoad; readonly clients: readonly Client[] } {
    this.#steps = this.#steps.filter(({ at }) => at >= nowMs - STEPS * TRAFFIC_STEP_MS);
    const all = { requests: 0, errors: 0, steps: this.#steps.map((step) => ({ ...step.all })) };
    const clients = new Map<string, Mutable<Client> & { steps: Load[] }>();
    for (const [index, step] of this.#steps.entries()) {
      all.requests += step.all.requests;
      all.errors += step.all.errors;
      for (const seen of step.clients.values()) {
        if (seen.requests === 0) continue;
        const { name, network } = seen;
        let known = clients.get(name);
        if (known === undefined) {
          known = { name, network, requests: 0, errors: 0, crawler: null, steps: [] };
          clients.set(name, known);
        }
        known.requests += seen.requests;
        known.errors += seen.errors;
        known.crawler ??= seen.crawler;
        known.steps[index] = seen;
      }
    }
    return { all, clients: [...clients.values()] };
  }

  /** Of each of these addresses and networks. */
  activityOf(names: Iterable<string>): ReadonlyMap<string, Activity> {
    const found = new Map(Array.from(names, (name) => [name, { ...IDLE }]));
    for (const step of found.size === 0 ? [] : this.#steps) {
      for (const seen of step.clients.values()) {
        for (const activity of [found.get(seen.name), found.get(seen.network)]) {
          if (activity === undefined) continue;
          activity.servedAtMs = Math.max(activity.servedAtMs, seen.servedAtMs);
          activity.deniedAtMs = Math.max(activity.deniedAtMs, seen.deniedAtMs);
          activity.isForwarded ||= seen.isForwarded;
        }
      }
    }
    return found;
  }

  /** Up to three, each with more than a quarter of the requests of the fullest step. */
  busiestPaths(): string[] {
    const [fullest] = this.#steps.toSorted((a, b) => b.all.requests - a.all.requests);
    if (fullest === undefined) return [];
    return [...fullest.paths]
      .filter(([, requests]) => requests > fullest.all.requests / 4)
      .toSorted(([, a], [, b]) => b - a)
      .map(([path]) => path);
  }

  /** Null if older than the window: a service's logs are not read in time order. */
  #step(at: number): Bucket | null {
    const known = this.#steps.findLast((step) => step.at === at);
    if (known !== undefined) return known;
    if (this.#steps.length === STEPS && this.#steps.every((step) => step.at > at)) return null;
    const all = { requests: 0, errors: 0 };
    const step: Bucket = { at, all, clients: new Map(), paths: new Map() };
    this.#steps = [...this.#steps, step].toSorted((a, b) => a.at - b.at).slice(-STEPS);
    return step;
  }
}

/** Null for an invalid address, or if the step is full. */
function countOf({ clients }: Bucket, address: string): Count | null {
  if (isIP(address) === 0) return null;
  const key = clientName(address);
  const known = clients.get(key);
  if (known !== undefined || clients.size >= MAX_CLIENTS) return known ?? null;
  const name = detached(key);
  const network = networkName(name);
  const count = { name, network, requests: 0, errors: 0, probes: 0, crawler: null, ...IDLE };
  clients.set(name, count);
  return count;
}

/** Whether this is another 404 for a path that the client has missed before. Remembers a new one. */
function missesAgain(client: Count | null, { status, path }: CountedRequest): boolean {
  if (status !== 404 || client === null || path === null) return false;
  let hash = 0;
  for (let i = 0; i < path.length; i += 1) hash = (Math.imul(hash, 31) + path.charCodeAt(i)) | 0;
  const missing = (client.missing ??= []);
  if (missing.includes(hash)) return true;
  if (missing.length < MAX_MISSING_PATHS) missing.push(hash);
  return false;
}

function noteActivity(
  activity: Activity,
  atMs: number,
  { status, durationUs }: CountedRequest,
  isForwarded: boolean,
): void {
  activity.isForwarded ||= isForwarded;
  if (UNANSWERED.has(status)) return;
  const key = status === 403 ? 'deniedAtMs' : 'servedAtMs';
  activity[key] = Math.max(activity[key], atMs - (durationUs ?? 0) / 1_000);
}

function countPath({ paths }: Bucket, path: string): void {
  const known = paths.get(path);
  if (known !== undefined) paths.set(path, known + 1);
  else if (paths.size < MAX_PATHS) paths.set(detached(path), 1);
}
