/** Changes and plans maintenance windows at a given time, without a coordinator. */
import type { TrustedKeyRing } from '@trustmonitor/evidence';
import { generateSigner } from '@trustmonitor/evidence/node';
import pino from 'pino';
import { MaintenancePlanner } from '../../src/history/maintenance/planner.ts';
import type { Change } from '../../src/history/maintenance/windows.ts';
import { SYSTEM } from '../../src/platform/store/audit.ts';
import type { Database, Queryable } from '../../src/platform/store/database.ts';

export function announceInto(database: Database) {
  const ring = { version: 1, digest: '00'.repeat(32) } as TrustedKeyRing;
  const signer = generateSigner();
  const parts = {
    database,
    log: pino({ enabled: false }),
    network: 'test',
    isLogged: true,
    signer,
    reportKey: { inForce: () => signer },
    keyRings: {
      current: { ring, members: [] },
      refresh: () => Promise.resolve(false),
    },
  };
  const change = (nowMs: number, work: (tx: Queryable, change: Change) => Promise<void>) =>
    database.transaction((tx) => work(tx, { actor: SYSTEM, nowMs, announcer: { ...parts, ring } }));
  const planAt = (nowMs: number) => new MaintenancePlanner({ ...parts, clock: () => nowMs }).run();
  return { change, planAt };
}
