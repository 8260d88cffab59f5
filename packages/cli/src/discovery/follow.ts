/** Runs a pass after each change of the source, and at an interval for verdicts and grace times. */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { setTimeout as pause } from 'node:timers/promises';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { Heartbeat } from './heartbeat.ts';
import { Reconciler, type Rules } from './reconcile.ts';
import type { Source, Watcher } from './source.ts';

/** A deployment changes many objects at once. */
const SETTLE_MS = 500;
const RETRY_MS = 5_000;

export interface Following extends Omit<Rules, 'owner'> {
  readonly owner: string | undefined;
  readonly intervalMs: number;
  readonly hasHeartbeat: boolean;
  readonly signal: AbortSignal;
  readonly open: (watcher: Watcher) => Promise<Source>;
  /** Called for each pass, since a token file may change. */
  readonly connect: () => Promise<ApiClient>;
  readonly say: (text: string) => void;
}

/** Ends when aborted. Throws if the first pass fails, or the server rejects the token. */
export async function followSource(following: Following): Promise<void> {
  const ended = new AbortController();
  const signal = AbortSignal.any([following.signal, ended.signal]);
  try {
    await runPasses({ ...following, signal });
  } catch (error) {
    if (!following.signal.aborted) throw error;
  } finally {
    ended.abort();
  }
}

async function runPasses(following: Following): Promise<void> {
  const { signal, intervalMs, say } = following;
  let changed = new AbortController();
  const onChange = () => changed.abort();
  const conditions = new Conditions(say);
  const source = await following.open({ signal, onChange, onTrouble: conditions.add });
  signal.addEventListener('abort', onChange);
  const owner = following.owner ?? (await source.defaultOwner());
  const reconciler = new Reconciler(source, { ...following, owner }, say);
  const heartbeat = following.hasHeartbeat ? new Heartbeat(owner, intervalMs) : null;
  const pass = () => passOnce(source, reconciler, heartbeat, following);
  conditions.replace(await pass());
  say(`following, as the owner ${owner}`);

  let failure: string | null = null;
  for (;;) {
    const waitMs = failure === null ? intervalMs : Math.min(intervalMs, RETRY_MS);
    await pause(waitMs, undefined, { signal: changed.signal }).catch(() =>
      pause(SETTLE_MS, undefined, { signal }),
    );
    changed = new AbortController();
    try {
      conditions.replace(await pass());
      if (failure !== null) say('following again');
      failure = null;
    } catch (error) {
      signal.throwIfAborted();
      if (!isTrustMonitorError(error) || error.code === 'auth.refused') throw error;
      if (error.message !== failure) say(`${error.message}; monitors stay as they are`);
      failure = error.message;
    }
  }
}

async function passOnce(
  source: Source,
  reconciler: Reconciler,
  heartbeat: Heartbeat | null,
  { connect }: Following,
) {
  const snapshot = await source.read(false);
  try {
    const api = await connect();
    const { outcomes, conditions } = await reconciler.pass(api, snapshot);
    const unreported = (await heartbeat?.report(api)) ?? [];
    return [...conditions, ...unreported, ...((await source.report?.(outcomes)) ?? [])];
  } catch (error) {
    // A verdict that cannot be refreshed must not go on saying "up".
    await source.report?.(
      snapshot.objects.map((object) => ({ object, problems: [], monitors: null })),
    );
    throw error;
  }
}

/** Says each condition when it begins, rather than in every pass. */
class Conditions {
  readonly #say: (text: string) => void;
  #said = new Set<string>();
  #added = new Set<string>();

  constructor(say: (text: string) => void) {
    this.#say = say;
  }

  readonly add = (text: string): void => {
    if (!this.#said.has(text) && !this.#added.has(text)) this.#say(text);
    this.#added.add(text);
  };

  /** Ends a pass. What was not added since the one before has ended. */
  replace(texts: readonly string[]): void {
    for (const text of texts) this.add(text);
    [this.#said, this.#added] = [this.#added, new Set()];
  }
}
