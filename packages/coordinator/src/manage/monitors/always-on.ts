/** Writes a revision of each monitor that an earlier release stored without a judgement that is now always on. */
import { checkDigest } from '@trustmonitor/evidence';
import {
  completeMonitorWithSecrets,
  decodeCheck,
  exposedSecrets,
  listRequests,
  splitHost,
  writtenMonitor,
  type ALWAYS_ON,
  type CompletedMonitor,
  type Monitor,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { partsOf } from '../../platform/runtime/parts.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { insertAudits, SYSTEM } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { lockMonitors, selectMonitor, type StoredMonitor } from '../../platform/store/monitors.ts';
import {
  insertRevisions,
  selectCurrentRows,
  type DefinitionRow,
} from '../../platform/store/revisions.ts';
import { selectSelectable } from '../../platform/store/selectable-table.ts';
import {
  COORDINATOR_VERSION,
  RUN_AGAIN,
  selectCoordinatorsBelow,
} from '../../platform/store/upgrade.ts';

type Name = (typeof ALWAYS_ON)[number];

interface Deps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly log: Logger;
}

/** A coordinator of the previous release can still turn them off, so this is done only when the last one is gone. */
export async function turnOnJudgements(deps: Deps): Promise<typeof RUN_AGAIN | null> {
  const { database } = deps;
  const older = await selectCoordinatorsBelow(database, COORDINATOR_VERSION);
  for (const part of partsOf((await selectSelectable(database)).map(({ id }) => id))) {
    const rows = await selectCurrentRows(database, part);
    for (const { definition } of rows.filter((row) => listOff(row).length > 0))
      await database.transaction((tx) => revise(tx, definition.id, deps));
  }
  return older.length === 0 ? null : RUN_AGAIN;
}

/**
 * Those that may change this monitor. `redirectLimit` changes none: a limit of 5 was stored as the default, and means
 * five once it is written again.
 */
function listOff({ definition, judgements }: DefinitionRow): Name[] {
  const { check } = definition;
  const concerns: Name[] = [];
  const requests = listRequests(decodeCheck(check));
  if (requests.some(({ url, http }) => http.version === '2' && url.startsWith('http://')))
    concerns.push('plainHttp2');
  if ('browser' in check && check.browser.steps.some(({ open, expect }) => !open && !expect))
    concerns.push('lateScripts', 'lateHandlers');
  if ('port' in check && splitHost(check.host) !== null) concerns.push('hostPort');
  const off = concerns.filter((name) => !judgements.includes(name));
  // A revision can list this one and still show a secret, if 0.2.0 stored the check.
  return exposedSecrets(definition).length > 0 ? [...off, 'secretDetection'] : off;
}

async function revise(tx: Queryable, id: string, { secretBox, log }: Deps): Promise<void> {
  await lockMonitors(tx, [id]);
  const [row] = await selectCurrentRows(tx, [id]);
  const stored = await selectMonitor(tx, id);
  if (row === undefined || stored === null) return;
  const off = listOff(row);
  let completed: CompletedMonitor;
  try {
    completed = completeAgain(stored, off);
  } catch (error) {
    // One monitor that today's rules refuse must not keep the server from starting.
    const hint = 'Apply or save it again. Until then, its check stays as it is stored.';
    log.warn({ err: error, hint }, `cannot turn on ${off.join(', ')} for the monitor ${id}`);
    return;
  }
  const { monitor, secrets } = completed;
  // Some places cannot hold a secret. The monitor's warning says so.
  const turnedOn = off.filter(
    (name) => name !== 'secretDetection' || Object.keys(secrets).length > 0,
  );
  if (turnedOn.length === 0) return;
  const revision = stored.revision + 1;
  const sealedSecrets = { ...stored.sealedSecrets, ...secretBox.sealAll(id, secrets) };
  await insertRevisions(tx, [
    { definition: monitor, revision, checkDigest: checkDigest(monitor.check), sealedSecrets },
  ]);
  // The fields that changed are not listed, because their former values are the secrets.
  const fields = turnedOn.map((name) => ({ field: `strict.${name}`, before: false, after: true }));
  await insertAudits(tx, [
    {
      actor: SYSTEM,
      action: 'monitor.updated',
      subject: id,
      detail: { revision, fields },
      before: digestOfState(stored.definition),
      after: digestOfState(monitor),
    },
  ]);
}

/** The check is the one that the monitor's file gives today, so that a plan finds no change. */
function completeAgain(
  { definition, sealedSecrets }: StoredMonitor,
  off: readonly Name[],
): CompletedMonitor {
  if (!off.includes('secretDetection') && !off.includes('hostPort'))
    return { monitor: definition, secrets: {} };
  const input = off.includes('hostPort')
    ? writeWithHostPort(definition)
    : writtenMonitor(definition);
  const { monitor, secrets } = completeMonitorWithSecrets(input);
  // A journey's secrets are named by the position that their step once had.
  const taken = Object.keys(secrets).find((name) => Object.hasOwn(sealedSecrets, name));
  if (taken !== undefined) throw new Error(`two secrets would have the name ${taken}`);
  return { monitor: { ...definition, check: monitor.check }, secrets };
}

/** Written for the bare host, the input leaves out a default port and what follows from it. The host's port then applies. */
function writeWithHostPort(definition: Monitor): ReturnType<typeof writtenMonitor> {
  const { check } = definition;
  if (!('port' in check)) return writtenMonitor(definition);
  const host = splitHost(check.host)?.host ?? check.host;
  return { ...writtenMonitor({ ...definition, check: { ...check, host } }), host: check.host };
}
