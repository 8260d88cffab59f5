/** Lets time pass for the services and commands of some machines. The host's clock is not touched. */
import { readFile } from 'node:fs/promises';
import { shiftedMachines } from '../../support/shifted-clock.ts';
import type { Machine } from './machine.ts';

const SETTINGS = 'LD_PRELOAD=/usr/local/lib/shifted-clock.so TM_TEST_CLOCK=/etc/clock';

/** Call at the top level of a test file. */
export function sharedClock() {
  const world = shiftedMachines()('world');
  const { LD_PRELOAD: library = '', TM_TEST_CLOCK: file = '' } = world.env;
  const followers = new Set<Machine>();
  async function write(machine: Machine): Promise<void> {
    await machine.put('/etc/clock.next', await readFile(file));
    // In place, because processes have the file mapped.
    await machine.sh('dd if=/etc/clock.next of=/etc/clock conv=notrunc');
  }
  return {
    /** Returns the machine with commands on this clock. Its services follow from their next start. */
    async follow(machine: Machine): Promise<Machine> {
      await machine.put('/usr/local/lib/shifted-clock.so', await readFile(library));
      await machine.put('/etc/clock.boot', await readFile(`${file}.boot`));
      await write(machine);
      await machine.sh(`systemctl set-environment ${SETTINGS}`);
      followers.add(machine);
      return {
        ...machine,
        sh: (script) => machine.sh(`export ${SETTINGS}; ${script}`),
        destroy: () => {
          followers.delete(machine);
          return machine.destroy();
        },
      };
    },
    async age(ms: number): Promise<void> {
      world.age(ms);
      await Promise.all([...followers].map(write));
    },
  };
}
