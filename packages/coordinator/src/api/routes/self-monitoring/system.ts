/** System status, for `trustmonitor doctor` and operators. */
import { isStrict, logsRules } from '@trustmonitor/evidence';
import {
  ServerSetting,
  Strict,
  SystemResource,
  formatTimestamp,
  type FailingJob,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { within } from '@trustmonitor/timeouts';
import { selectBackupStatus } from '../../../platform/backups/backup-table.ts';
import { networkGrade } from '../../../fleet/regions/grade.ts';
import { selectGauges } from '../../../publishing/metrics/gauges-table.ts';
import { selectNewestCheckpoint } from '../../../platform/store/checkpoints.ts';
import { showRecoveryFile } from '../../../notifying/self-monitoring/recovery/recovery-file.ts';
import { shownSettings } from '../../../notifying/self-monitoring/shown-settings.ts';
import { selectSystem } from '../../../notifying/self-monitoring/system-table.ts';
import { selectCoordinatorStates } from '../../../notifying/self-monitoring/coordinator-state-table.ts';
import { COORDINATOR_VERSION } from '../../../platform/runtime/version.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { healthOf } from './health.ts';
import { listFailingJobs, listJobs } from '../../../platform/runtime/background-job.ts';
import { selectEvidenceCheck } from '../../../history/evidence/check-table.ts';

/** A slower component counts as unavailable. */
const ANSWER_LIMIT_MS = 2_000;

export function systemRoutes(app: Router, context: ApiContext): void {
  const startedAt = formatTimestamp(context.clock());
  endpoints(app, 'health').get('/v1/system', {
    scope: 'read',
    summary: 'Show system status: broker, database, key ring, log, outbox',
    response: { 200: SystemResource },
    handler: () => systemOf(context, startedAt),
  });
  endpoints(app, 'health').get('/v1/system/settings', {
    scope: 'read',
    summary: 'Show the main settings that this coordinator runs with, without secrets',
    response: { 200: Strict({ settings: Type.Array(ServerSetting) }) },
    handler: () => ({
      settings: shownSettings({ ...context.settings, deadMan: findSwitch(context) }),
    }),
  });
}

async function systemOf(context: ApiContext, startedAt: string): Promise<SystemResource> {
  const { bus, loop, keyRings, clock } = context;
  const { version, ring } = keyRings.ring;
  const [health, rttMs, stored] = await Promise.all([
    healthOf(context),
    bus.connected ? inTime(timed(() => bus.flush())) : null,
    inTime(storedOf(context)),
  ]);
  const { kid, endsAt, missing } = context.reportKey.state();
  const { level, sentence, raise, notes } = networkGrade(context);
  return {
    network: ring.network,
    at: formatTimestamp(clock()),
    coordinator: {
      version: COORDINATOR_VERSION,
      node: process.versions.node,
      startedAt,
      lagMs: Math.round(loop.lagMs),
    },
    health,
    lastResort: {
      hasDeadManSwitch: findSwitch(context) !== null,
      agents: context.lastResort.agents,
    },
    evidence: { level, sentence, raise, notes: [...notes] },
    broker: {
      connected: bus.connected,
      rttMs,
      ...(bus.serverVersion && { version: bus.serverVersion }),
    },
    keyring: {
      version,
      expiresAt: ring.expires,
      root: { threshold: ring.root.threshold, keys: ring.root.keys.length },
      delegationExpiresAt: ring.delegation?.expires ?? null,
      logsRules: logsRules(context.keyRings.ring),
      isStrict: isStrict(keyRings.ring, await keyRings.rereadRoot()),
      reportKey: { kid, endsAt, missing: [...missing] },
    },
    endings: context.expiries.known.map(({ name, endsAtMs }) => ({
      name,
      endsAt: formatTimestamp(endsAtMs),
    })),
    jobs: listJobs(context.log),
    stored,
  };
}

const findSwitch = ({ settings, lastResort }: ApiContext) =>
  settings.deadMan ?? lastResort.storedSwitch;

type Stored = NonNullable<SystemResource['stored']>;

async function storedOf(context: ApiContext): Promise<Stored> {
  const { database, transparency, clock } = context;
  const { version, bytes, nowMs, replicas, givenUp } = await selectSystem(database);
  const skewMs = nowMs - Math.round(clock());
  const gauges = await selectGauges(database);
  const newest = await selectNewestCheckpoint(database, { cosigned: true });
  const { checkpoint, logSize, outboxWaiting, outboxOldestSeconds } = gauges;
  const backup = await selectBackupStatus(database);
  const recoveryFile = await showRecoveryFile(context);
  const evidenceCheck = await selectEvidenceCheck(database);
  return {
    ...(evidenceCheck !== null && { evidenceCheck }),
    ...(backup !== null && { backup }),
    ...(recoveryFile !== null && { recoveryFile }),
    database: { version, bytes, skewMs },
    coordinators: replicas.length,
    replicas,
    failingJobs: await findFailingJobs(context, replicas),
    outbox: { waiting: outboxWaiting, oldestSeconds: Math.max(0, outboxOldestSeconds), givenUp },
    log:
      transparency === null
        ? null
        : {
            size: logSize,
            witnesses: transparency.identity.witnesses.length + transparency.identity.others.length,
            checkpoint: checkpoint && {
              size: checkpoint.size,
              ageSeconds: Math.max(0, checkpoint.ageSeconds),
              cosignatures: cosignaturesOf(newest?.cosigned ?? ''),
            },
          },
  };
}

/** This coordinator's from memory, in case that it cannot store them. */
async function findFailingJobs(
  { database, me, log }: ApiContext,
  alive: readonly { readonly name: string }[],
): Promise<FailingJob[]> {
  const others = await selectCoordinatorStates(database, me.name);
  return [
    { name: me.name, failingJobs: listFailingJobs(log) },
    ...others.filter((one) => alive.some(({ name }) => name === one.name)),
  ].flatMap(({ name, failingJobs = [] }) =>
    failingJobs.map((job) => ({ ...job, coordinator: name })),
  );
}

/** The signatures of a note (c2sp.org/signed-note), without the log's own. */
function cosignaturesOf(note: string): number {
  const signatures = note.split('\n').filter((line) => line.startsWith('\u2014 '));
  return Math.max(0, signatures.length - 1);
}

async function timed(work: () => Promise<void>): Promise<number> {
  const began = performance.now();
  await work();
  return Math.round(performance.now() - began);
}

/** Null on failure or timeout. */
const inTime = <T>(answer: Promise<T>): Promise<T | null> =>
  within(
    ANSWER_LIMIT_MS,
    answer.catch(() => null),
    () => null,
  );
