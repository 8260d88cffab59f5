/** A stream of bits, the highest first. */

export class BitWriter {
  readonly #bytes: number[] = [];
  /** Fewer than eight bits, and their number. */
  #pending = 0;
  #count = 0;

  /** `value` is below `2 ** bits`, and `bits` at most 24. */
  write(value: number, bits: number): void {
    this.#pending = (this.#pending << bits) | value;
    this.#count += bits;
    while (this.#count >= 8) {
      this.#count -= 8;
      this.#bytes.push((this.#pending >>> this.#count) & 0xff);
    }
    this.#pending &= (1 << this.#count) - 1;
  }

  writeBytes(bytes: Uint8Array): void {
    for (const byte of bytes) this.write(byte, 8);
  }

  bytes(): Buffer {
    const last = this.#count === 0 ? [] : [this.#pending << (8 - this.#count)];
    return Buffer.from(this.#bytes.concat(last));
  }
}

export class BitReader {
  readonly #bytes: Buffer;
  #at = 0;
  #pending = 0;
  #count = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** At most 24 bits. Throws at the end of the stream. */
  read(bits: number): number {
    while (this.#count < bits) {
      this.#pending = (this.#pending << 8) | this.#bytes.readUInt8(this.#at++);
      this.#count += 8;
    }
    this.#count -= bits;
    const value = this.#pending >>> this.#count;
    this.#pending &= (1 << this.#count) - 1;
    return value;
  }

  readBytes(count: number): Buffer {
    const bytes = Buffer.allocUnsafe(count);
    for (let i = 0; i < count; i += 1) bytes[i] = this.read(8);
    return bytes;
  }
}
