/**
 * A value kept as MessagePack outside the heap. As objects, the baselines of a monitor take five times the
 * memory, and each round leaves old ones behind for the garbage collector.
 */
import type * as Typed from 'msgpackr';
import * as withoutAddon from 'msgpackr/pack';

// The types of this entry point do not resolve in ES modules.
const { Packr } = withoutAddon as Pick<typeof Typed, 'Packr'>;

/** Field names are kept once, in `structures`. The bytes never leave the process. */
const codec = new Packr({ structures: [], maxSharedStructures: 512, mapsAsObjects: false });

/** A value that grows a little keeps its buffer. */
const STEP_BYTES = 128;

export class Packed<T> {
  #bytes = new ArrayBuffer(0);
  #length = 0;

  constructor(value: T) {
    this.write(value);
  }

  /** A new copy each time. */
  read(): T {
    return codec.unpack(Buffer.from(this.#bytes, 0, this.#length)) as T;
  }

  write(value: T): void {
    const packed = codec.pack(value);
    if (packed.length > this.#bytes.byteLength) {
      this.#bytes = new ArrayBuffer(Math.ceil(packed.length / STEP_BYTES) * STEP_BYTES);
    }
    new Uint8Array(this.#bytes).set(packed);
    this.#length = packed.length;
  }
}
