/** What the provider remembers of a resource in the private part of its state. */

export interface Memo {
  /** The secrets that an import found and the configuration has not set since, such as `http.auth.bearer`. */
  readonly kept?: readonly string[];
}

export const readMemo = (bytes: Uint8Array): Memo =>
  bytes.length === 0 ? {} : (JSON.parse(Buffer.from(bytes).toString()) as Memo);

export const packMemo = (memo: Memo): Uint8Array => Buffer.from(JSON.stringify(memo));
