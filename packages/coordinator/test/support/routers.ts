/** The router over either store. Both take their events from the database, and leave their messages in its outbox. */
import { expect } from 'vitest';
import { insertOutboxInOrder } from '../../src/recipients/channels/outbox-table.ts';
import { prepareMessage, type Draft } from '../../src/notifying/delivery/enqueue.ts';
import { MemoryStore } from '../../src/notifying/in-memory/memory-store.ts';
import { readSnapshot, type Snapshot } from '../../src/notifying/in-memory/snapshot.ts';
import { groupMessages } from '../../src/messages/message.ts';
import { PostgresStore } from '../../src/notifying/routing/postgres-store.ts';
import { AlertRouter, type AlertRouterDeps } from '../../src/notifying/routing/router.ts';
import type { RoutingStore } from '../../src/notifying/routing/store.ts';
import { Calm } from '../../src/platform/runtime/calm.ts';

export const STORES = ['PostgreSQL', 'memory'] as const;
export type StoreName = (typeof STORES)[number];
export type TestRouter = Pick<AlertRouter, 'look'>;
type Deps = Omit<AlertRouterDeps, 'calm'>;

const createRouter = (deps: Deps, store?: RoutingStore) =>
  new AlertRouter({ ...deps, calm: new Calm() }, store);

export function routerOver(name: StoreName, deps: Deps): TestRouter {
  if (name === 'PostgreSQL') return createRouter(deps);
  const { database, clock } = deps;
  const drafts: Draft[] = [];
  const router = routerInMemory(deps, drafts);
  return {
    async look() {
      const isMore = await router.look();
      const queued = drafts.splice(0).map(({ channel, alerts }) => {
        const messages = alerts.map(({ message }) => message);
        return prepareMessage([channel], groupMessages(messages, clock()));
      });
      await insertOutboxInOrder(database, queued);
      return isMore;
    },
  };
}

function routerInMemory(deps: Deps, drafts: Draft[]): TestRouter {
  const { database, clock } = deps;
  let snapshot: Snapshot;
  let store: MemoryStore | undefined;
  let router: AlertRouter | undefined;
  return {
    async look() {
      snapshot = await readSnapshot(database, clock());
      store ??= new MemoryStore({
        snapshot: () => snapshot,
        clock,
        listFailing: () => [],
        onDrafts: (some) => drafts.push(...some),
      });
      router ??= createRouter(deps, store);
      store.takeStoredAlerts();
      return router.look();
    },
  };
}

/** Sends what the router over PostgreSQL decides, and expects the same notifications from one over memory. */
export function routerOverBoth(deps: Deps): TestRouter {
  const [stored, remembered]: [Draft[], Draft[]] = [[], []];
  const store = new PostgresStore(deps);
  const memory = routerInMemory(deps, remembered);
  const router = createRouter(deps, {
    hasEvents: () => store.hasEvents(),
    peek: () => store.peek(),
    async turn(decide) {
      const output = await store.turn(decide);
      stored.push(...output.drafts);
      return output;
    },
  });
  return {
    async look() {
      await memory.look();
      while (await router.look()) continue;
      expect(listNotifications(remembered.splice(0))).toEqual(listNotifications(stored.splice(0)));
      return false;
    },
  };
}

const listNotifications = (drafts: readonly Draft[]): string[] =>
  drafts
    .flatMap(({ channel, alerts }) =>
      alerts.map(({ item, message }) => `${channel} ${item.alert} ${message.type}`),
    )
    .toSorted();
