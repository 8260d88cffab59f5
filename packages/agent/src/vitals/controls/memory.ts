/** What has answered this agent. It is kept on disk, so that the controls keep their say after a restart without a line. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parserOf } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { writeWhole } from '../../disk.ts';

const WayMemory = Type.Object({
  hasWorked: Type.Boolean(),
  /** The port of each address, or behind a proxy of each name. */
  servers: Type.Record(Type.String(), Type.Integer({ minimum: 1, maximum: 65_535 })),
  canaries: Type.Record(Type.String(), Type.Enum(['answered', 'blocked'])),
});
export type WayMemory = Static<typeof WayMemory>;

const ResolverMemory = Type.Object({
  /** Monitors' names, and the type of record that each has. */
  names: Type.Record(Type.String(), Type.Enum(['A', 'AAAA'])),
  /** The questions that belong to no monitor, and have been answered. */
  answered: Type.Array(Type.String()),
});
export type ResolverMemory = Static<typeof ResolverMemory>;

const Known = Type.Object({
  ipv4: WayMemory,
  ipv6: WayMemory,
  site: WayMemory,
  neighbours: WayMemory,
  /** By URL. */
  proxies: Type.Record(Type.String(), WayMemory),
  resolver: ResolverMemory,
});
type Known = Static<typeof Known>;
const parser = parserOf(Known);

/** A start learns many things within seconds. */
const SAVE_AFTER_MS = 2_000;

export const newWay = (): WayMemory => ({ hasWorked: false, servers: {}, canaries: {} });

export class Memory {
  readonly known: Known;
  readonly #file: string;
  #timer: NodeJS.Timeout | undefined;
  #saved = Promise.resolve();

  private constructor(file: string, known: Known) {
    this.#file = file;
    this.known = known;
  }

  /** Without a readable file, the agent learns again. */
  static async open(dataDirectory: string): Promise<Memory> {
    const file = join(dataDirectory, 'controls.json');
    const stored: unknown = await readFile(file, 'utf8')
      .then((text) => JSON.parse(text) as unknown)
      .catch(() => null);
    if (stored !== null && parser.check(stored)) return new Memory(file, stored);
    const ways = { ipv4: newWay(), ipv6: newWay(), site: newWay(), neighbours: newWay() };
    return new Memory(file, { ...ways, proxies: {}, resolver: { names: {}, answered: [] } });
  }

  /** Call after each change of `known`. */
  readonly noteChange = (): void => {
    this.#timer ??= setTimeout(() => void this.flush(), SAVE_AFTER_MS).unref();
  };

  /** Never rejects: a full disk is no reason to stop. */
  flush(): Promise<void> {
    if (this.#timer === undefined) return this.#saved;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const save = () => writeWhole(this.#file, JSON.stringify(this.known)).catch(() => undefined);
    return (this.#saved = this.#saved.then(save));
  }
}
