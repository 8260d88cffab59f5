/** The router over either store. Both take their events from the database, and leave their messages in its outbox. */
import { insertOutboxInOrder } from '../../src/alerting/channels/outbox-table.ts';
import { prepareMessage } from '../../src/alerting/delivery/enqueue.ts';
import { MemoryStore } from '../../src/alerting/in-memory/memory-store.ts';
import { readSnapshot, type Snapshot } from '../../src/alerting/in-memory/snapshot.ts';
import { groupMessages } from '../../src/alerting/messages/message.ts';
import { AlertRouter, type AlertRouterDeps } from '../../src/alerting/routing/router.ts';
import type { Draft } from '../../src/alerting/routing/store.ts';

export const STORES = ['PostgreSQL', 'memory'] as const;
export type StoreName = (typeof STORES)[number];
export type TestRouter = Pick<AlertRouter, 'look'>;

export function routerOver(name: StoreName, deps: AlertRouterDeps): TestRouter {
  if (name === 'PostgreSQL') return new AlertRouter(deps);
  const { database, clock } = deps;
  const drafts: Draft[] = [];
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
      router ??= new AlertRouter(deps, store);
      store.takeStoredAlerts();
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
