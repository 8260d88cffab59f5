/** The requests of a service's last minute, by client and path, in steps of ten seconds. Memory is bounded. */
import { isIP } from 'node:net';
import { clientName, networkName, type ClientLoad, type Load } from '@trustmonitor/alerting';
import { TRAFFIC_STEP_MS } from '@trustmonitor/protocol';
import { claimsToCrawl } from '../crawlers.ts';
import { isProbe, type LoggedRequest } from '../lines/request.ts';

export type CountedRequest = Pick<LoggedRequest, 'status' | 'path' | 'userAgent'>;

export interface Client extends ClientLoad {
  /** Its full address, if its user agent is a search engine's. */
  readonly crawler: string | null;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };
type Count = Mutable<Client> & { probes: number };

interface Step {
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
/** 499 is nginx's code for a client that gave up waiting. */
const isRejected = (status: number): boolean => status >= 400 && status < 499;
/** A substring would keep the whole chunk of the log in memory. */
const detached = (text: string): string => Buffer.from(text).toString();

export class RequestWindow {
  /** Oldest first. */
  #steps: Step[] = [];

  add(atMs: number, address: string | null, request: CountedRequest): void {
    const step = this.#step(Math.floor(atMs / TRAFFIC_STEP_MS) * TRAFFIC_STEP_MS);
    if (step === null) return;
    const client = address === null ? null : countOf(step, address);
    if (isProbe(request) && (client === null || ++client.probes <= FREE_PROBES)) return;
    const errors = Number(isRejected(request.status));
    step.all.requests += 1;
    step.all.errors += errors;
    if (request.path !== null) countPath(step, request.path.slice(0, MAX_PATH_CHARS));
    if (client === null || address === null) return;
    client.requests += 1;
    client.errors += errors;
    if (client.crawler === null && claimsToCrawl(request.userAgent))
      client.crawler = detached(address);
  }

  minute(nowMs: number): { readonly all: Load; readonly clients: readonly Client[] } {
    this.#steps = this.#steps.filter(({ at }) => at >= nowMs - STEPS * TRAFFIC_STEP_MS);
    const all = { requests: 0, errors: 0 };
    const clients = new Map<string, Count>();
    for (const step of this.#steps) {
      all.requests += step.all.requests;
      all.errors += step.all.errors;
      for (const seen of step.clients.values()) {
        const known = clients.get(seen.name);
        if (known !== undefined) {
          known.requests += seen.requests;
          known.errors += seen.errors;
          known.crawler ??= seen.crawler;
        } else if (seen.requests > 0) {
          clients.set(seen.name, { ...seen });
        }
      }
    }
    return { all, clients: [...clients.values()] };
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
  #step(at: number): Step | null {
    const known = this.#steps.findLast((step) => step.at === at);
    if (known !== undefined) return known;
    if (this.#steps.length === STEPS && this.#steps.every((step) => step.at > at)) return null;
    const all = { requests: 0, errors: 0 };
    const step: Step = { at, all, clients: new Map(), paths: new Map() };
    this.#steps = [...this.#steps, step].toSorted((a, b) => a.at - b.at).slice(-STEPS);
    return step;
  }
}

/** Null for an invalid address, or if the step is full. */
function countOf({ clients }: Step, address: string): Count | null {
  if (isIP(address) === 0) return null;
  const key = clientName(address);
  const known = clients.get(key);
  if (known !== undefined || clients.size >= MAX_CLIENTS) return known ?? null;
  const name = detached(key);
  const network = networkName(name);
  const count = { name, network, requests: 0, errors: 0, probes: 0, crawler: null };
  clients.set(name, count);
  return count;
}

function countPath({ paths }: Step, path: string): void {
  const known = paths.get(path);
  if (known !== undefined) paths.set(path, known + 1);
  else if (paths.size < MAX_PATHS) paths.set(detached(path), 1);
}
