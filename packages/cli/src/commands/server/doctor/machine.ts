/** Local checks, which also work while the API is down. */
import { existsSync } from 'node:fs';
import { readFile, statfs } from 'node:fs/promises';
import type { Replica } from '../../../platform/api/replicas.ts';
import { megabytes } from '@trustmonitor/cli-base/output/words';
import { measureRoom } from '@trustmonitor/supervisor/backup/room';
import { certificateFiles } from '@trustmonitor/supervisor/server/certificate';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { identityOf } from '@trustmonitor/locks';
import {
  readStackFile,
  type StackDescription,
} from '@trustmonitor/cli-base/data-folder/stack-file';
import { fail, NODE_ENDS, ok, warn, type Finding } from '@trustmonitor/protocol/diagnosis';
import { hasOwnAgent } from '@trustmonitor/supervisor/stack/own-agent';

const OLDEST_NODE = 26;
/** With less room than both. The second is the rule of the notice `disk.filling`. */
const DISK_WARN = { share: 0.2, bytes: 2 * 1024 ** 3 };
const DISK_FAIL = { share: 0.05, bytes: 256 * 1024 ** 2 };

export async function examineMachine(
  paths: StackPaths,
  replicas: readonly Replica[],
): Promise<Finding[]> {
  const stack = await readStackFile(paths);
  const findings = [nodeFinding(process.versions.node)];
  if (!existsSync(paths.root)) return findings;
  // The folder exists once a backup has been tried there.
  const room = await measureRoom(paths.backupsFolder, paths.root).catch(() => null);
  const reservedBytes = room?.holdsData ? room.reservedBytes : 0;
  findings.push(
    diskFinding(paths.root, await statfs(paths.root), reservedBytes),
    ...(await examineServer(paths)),
  );
  if (stack === null) return findings;
  return [...findings, await processFinding(stack), ...replicas.flatMap(replicaFindings)];
}

export function nodeFinding(version: string, nowMs = Date.now()): Finding {
  const major = Number.parseInt(version, 10);
  const seen = `this command runs on ${version}`;
  const advice = 'install the current LTS release of Node';
  if (major < OLDEST_NODE) return fail('node', seen, advice);
  const end = NODE_ENDS[major];
  return end !== undefined && nowMs > Date.parse(end)
    ? warn('node', `${seen}, which has had no security fixes since ${end}`, advice)
    : ok('node', seen);
}

export function diskFinding(
  folder: string,
  { bavail, blocks, bsize }: Readonly<Record<'bavail' | 'blocks' | 'bsize', number>>,
  reservedBytes = 0,
): Finding {
  const free = bavail * bsize;
  const isBelow = ({ share, bytes }: typeof DISK_WARN) => free < bytes && bavail < blocks * share;
  const seen = `${megabytes(free)} free for ${folder}`;
  const advice =
    'free disk space: without it, PostgreSQL stops and agents cannot keep their results';
  if (isBelow(DISK_FAIL)) return fail('disk', seen, advice);
  if (free < reservedBytes)
    return warn(
      'disk',
      seen,
      `free disk space: a backup to this disk must leave ${megabytes(reservedBytes)} free`,
    );
  return isBelow(DISK_WARN) ? warn('disk', seen, advice) : ok('disk', seen);
}

/** A live process proves little, but a dead one explains everything. */
async function processFinding({ pids }: StackDescription): Promise<Finding> {
  const names = Object.keys(pids);
  const alive = await Promise.all(Object.values(pids).map((pid) => identityOf(pid)));
  const dead = names.filter((_, i) => alive[i] === null);
  return dead.length === 0
    ? ok('processes', `all ${names.length} are running`)
    : fail(
        'processes',
        `not running: ${dead.join(', ')}`,
        'a running stack keeps restarting them: see logs/ and postgres/postgres.log in the data folder',
      );
}

/** Reports problems only: the API covers healthy coordinators. */
function replicaFindings(
  { url, ready, detail }: Replica,
  _: number,
  all: readonly Replica[],
): Finding[] {
  if (ready) return [];
  const cover = all.some((one) => one.ready) ? '; other coordinators take over its shards' : '';
  const advice = `see its log in logs/ of the data folder${cover}`;
  return [fail(`coordinator ${url}`, detail, advice)];
}

/** Checks the manual steps that remain after `server install`, or the first `up --no-demo`. */
export async function examineServer(paths: StackPaths): Promise<Finding[]> {
  const read = (file: string) => readFile(file, 'utf8').catch(() => null);
  const findings: Finding[] = [];
  const rootKey = await read(paths.rootKeyNoteFile);
  // With an own agent, the copy in the data folder is there for the console.
  const isCopyMeant = hasOwnAgent(paths);
  const copies = isCopyMeant ? [] : [paths.rootKeyFile];
  const found =
    rootKey === null ? undefined : [rootKey, ...copies].find((file) => existsSync(file));
  if (found !== undefined) {
    const advice = 'confirm the recovery file, which holds it, then delete it here';
    findings.push(warn('root key', `${found} is still on this machine`, advice));
  }
  if (isCopyMeant && existsSync(paths.rootKeyFile)) {
    findings.push(rootKeyCopyFinding(paths.rootKeyFile, { isInstalled: rootKey !== null }));
  }
  const failure = await read(certificateFiles(paths.root).acmeFailure);
  if (failure !== null) {
    const advice = 'point the name at this machine and open port 80; the server retries every hour';
    findings.push(warn('ACME', failure, advice));
  }
  return findings;
}

function rootKeyCopyFinding(file: string, { isInstalled }: { isInstalled: boolean }): Finding {
  const seen = `the console adds regions with ${file}: anyone with access to it can vouch for any agent, and the grade of the evidence does not show that`;
  if (isInstalled) {
    const advice =
      'confirm the recovery file, run `trustmonitor keys vouch` if agents have joined, and delete this file; then add regions with `trustmonitor regions add NAME --root-key FILE`';
    return warn('root key copy', seen, advice);
  }
  // No warning, because nothing could end it.
  const advice =
    'leave it here: `up` renews the key ring with it. To keep it offline, use `trustmonitor server install`';
  return { ...ok('root key', seen), advice };
}
