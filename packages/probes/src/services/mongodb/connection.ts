/**
 * Commands to one MongoDB server, by OP_MSG. MongoDB's driver is not used, because it opens connections of its own to
 * every address that a server names, past the guard.
 */
import type * as bson from 'bson';
import type { Run } from '../../run.ts';
import { notProtocol, refusal } from '../frame.ts';
import type { Wire } from '../wire.ts';

export type Bson = Pick<typeof bson, 'serialize' | 'deserialize' | 'EJSON' | 'Binary'>;
export type Reply = Readonly<Record<string, unknown>>;

const OP_MSG = 2013;
/** The header, the flags, and the kind of the one section. */
const HEAD_BYTES = 21;
/** Unauthorized and AuthenticationFailed. */
const LOGIN_CODES: readonly unknown[] = [13, 18];

export class Connection {
  readonly bson: Bson;
  readonly #run: Run;
  readonly #wire: Wire;

  constructor(library: Bson, run: Run, wire: Wire) {
    this.bson = library;
    this.#run = run;
    this.#wire = wire;
  }

  /** Throws the server's error. */
  async command(database: string, command: object): Promise<Reply> {
    const body = this.bson.serialize({ ...command, $db: database });
    const head = Buffer.alloc(HEAD_BYTES);
    head.writeInt32LE(HEAD_BYTES + body.length);
    head.writeInt32LE(OP_MSG, 12);
    this.#wire.send(Buffer.concat([head, body]));
    const reply = await this.#receive();
    const { ok, errmsg, code } = reply;
    if (ok === 1 || ok === true) return reply;
    const words = typeof errmsg === 'string' ? errmsg : 'the command failed';
    throw refusal(this.#run, words, LOGIN_CODES.includes(code));
  }

  async #receive(): Promise<Reply> {
    const head = await this.#wire.read(HEAD_BYTES);
    const length = head.readInt32LE() - HEAD_BYTES;
    if (head.readInt32LE(12) !== OP_MSG || length < 5) throw notProtocol('MongoDB’s');
    const body = await this.#wire.read(length);
    try {
      // A checksum may follow. The server's patterns are not compiled.
      return this.bson.deserialize(body, {
        allowObjectSmallerThanBufferSize: true,
        bsonRegExp: true,
      });
    } catch {
      throw notProtocol('MongoDB’s');
    }
  }
}
