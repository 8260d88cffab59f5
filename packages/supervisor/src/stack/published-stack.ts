/** Keeps `stack.json` up to date while the stack runs. */
import { identityOf } from '@trustmonitor/locks';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import {
  removeStackFile,
  writeStackFile,
  type StackDescription,
} from '@trustmonitor/cli-base/data-folder/stack-file';

/** The fields that never change. A coordinator's pid is looked up by its name. */
export interface StaticDescription extends Omit<StackDescription, 'pids' | 'coordinators'> {
  readonly coordinators: readonly { readonly name: string; readonly url: string }[];
}

export class PublishedStack {
  readonly #paths: StackPaths;
  readonly #pids: ReadonlyMap<string, number>;
  #description: StaticDescription | null = null;
  /** Serialises writes, so that the last one wins. */
  #writing: Promise<void> = Promise.resolve();

  constructor(paths: StackPaths, pids: ReadonlyMap<string, number>) {
    this.#paths = paths;
    this.#pids = pids;
  }

  /** Makes the stack visible to other commands. */
  async publish(description: StaticDescription): Promise<void> {
    this.#description = { ...description, birth: (await identityOf(process.pid))?.birth };
    return this.refresh();
  }

  /** Writes the current pids; does nothing before `publish`. */
  refresh(): Promise<void> {
    // A write that failed on a full disk must not stop later ones.
    const earlier = this.#writing.catch(() => undefined);
    this.#writing = earlier.then(async () => {
      if (this.#description === null) return;
      const pids = Object.fromEntries(this.#pids);
      const coordinators = this.#description.coordinators.map(({ name, url }) => ({
        url,
        pid: this.#pids.get(name) ?? 0,
      }));
      await writeStackFile(this.#paths, { ...this.#description, coordinators, pids });
    });
    return this.#writing;
  }

  async withdraw(): Promise<void> {
    if (this.#description === null) return;
    this.#description = null;
    await this.#writing.catch(() => undefined);
    await removeStackFile(this.#paths);
  }
}
