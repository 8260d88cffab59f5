/** The machines of a journey, by name. The first must be `hub`, whose bridge links the others. */
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { debianImage } from './image.ts';
import { bootMachine, type Machine } from './machine.ts';
import { connect } from './steps.ts';

const LOGS = 'journalctl -n 300 -o cat; tail -n 300 /var/lib/trustmonitor/logs/*.log || true';

export function fleet() {
  const machines = new Map<string, Machine>();
  function on(name: string): Machine {
    const machine = machines.get(name);
    if (machine === undefined) throw new Error(`there is no machine ${name}`);
    return machine;
  }
  async function add(name: string, number: number): Promise<Machine> {
    const machine = await bootMachine(await debianImage(), name);
    machines.set(name, machine);
    await connect(machine, name, number, on('hub'));
    return machine;
  }
  /** Such as by the same machine on another clock. */
  async function replace(name: string, by: (before: Machine) => Promise<Machine>) {
    machines.set(name, await by(on(name)));
    return on(name);
  }
  async function lose(name: string): Promise<void> {
    await on('hub').sh(`ip link delete ${name}`);
    await on(name).destroy();
    machines.delete(name);
  }
  /** The folder outlives the machines. */
  async function saveLogs(step: string): Promise<void> {
    const folder = await mkdtemp(join(tmpdir(), 'tm-journey-logs-'));
    for (const [name, machine] of machines) {
      await writeFile(join(folder, `${name}.log`), await machine.sh(LOGS).catch(String));
    }
    process.stderr.write(`The logs of "${step}" are in ${folder}\n`);
  }
  async function destroyAll(): Promise<void> {
    for (const machine of machines.values()) await machine.destroy();
  }
  return { on, add, replace, lose, saveLogs, destroyAll };
}
