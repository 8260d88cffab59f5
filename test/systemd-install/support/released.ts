/** What the releases leave on machines: the previous one's agent, and the data that their `up` wrote (test/released/data). */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { releasedProgram } from '../../released/program.ts';
import { confirmedDate, locateRecorded } from '../../released/recorded.ts';
import type { Machine } from './machine.ts';
import { eventually } from './steps.ts';

/** The previous release's agent as one script; null if that is not built. */
export function releasedAgent(): string | null {
  const released = releasedProgram();
  if (released === null) return null;
  const js = "import{createRequire as r_}from'node:module';const require=r_(import.meta.url);";
  const { outputFiles } = buildSync({
    entryPoints: [join(released.folder, 'packages/agent/dist/main.js')],
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: { js },
    write: false,
  });
  return outputFiles[0]?.text ?? '';
}

/** Returns an archive of the backup, its key and the root file. The data's channel leads to the hub. */
export async function backUpReleased(machine: Machine, version: string): Promise<Buffer> {
  for (const name of ['database.sql.gz', 'stack.tar.gz']) {
    await machine.put(`/root/${name}`, await readFile(locateRecorded(version, name)));
  }
  await machine.sh(`
    pg_createcluster 15 released --port 6432 --start
    sudo -iu postgres psql -p 6432 -c "create user tm password 'secret'" -c 'create database tm owner tm'
    export DATABASE_URL=postgresql://tm:secret@127.0.0.1:6432/tm
    zcat database.sql.gz | sed 's|127.0.0.1:9/|hub.example:8333/|' | psql -q -v ON_ERROR_STOP=1 $DATABASE_URL
    tar -xzf stack.tar.gz
    trustmonitor server backup released.age --data stack
    tar -cf kept.tar released.age -C stack backup.key root.json`);
  return machine.get('/root/kept.tar');
}

/** Returns the machine with commands that talk to the restored network. */
export async function startRestored(machine: Machine, kept: Buffer): Promise<Machine> {
  const settings = { ...confirmedDate(), TM_ALLOW_TARGETS: '10.77.0.0/24,127.0.0.0/8' };
  const environment = Object.entries(settings).map(([name, value]) => `-E ${name}=${value}`);
  await machine.put('/root/kept.tar', kept);
  await machine.sh(`tar -xf kept.tar
    trustmonitor server restore released.age --key backup.key --data /srv/stack
    systemd-run --unit up ${environment.join(' ')} trustmonitor up --data /srv/stack`);
  await eventually(machine, 'journalctl -u up -o cat', /first verdict/);
  await machine.sh('trustmonitor log continue --data /srv/stack');
  return { ...machine, sh: (script) => machine.sh(`export TM_DATA_DIR=/srv/stack; ${script}`) };
}
