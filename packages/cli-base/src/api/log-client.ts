/** Fetches the log (https://c2sp.org/tlog-tiles) and the public key rings. */
import {
  Envelope,
  isTrustMonitorError,
  LogPeriodResource,
  MonitorLogResource,
  parserOf,
  TrustMonitorError,
  CompositeLogResource,
  RootFile,
  SignedRing,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import type { Transport } from './transport.ts';

const envelopeParser = parserOf(Envelope, 'message.malformed');
const envelopesParser = parserOf(Type.Array(Envelope), 'message.malformed');
const ringParser = parserOf(SignedRing, 'message.malformed');
const periodParser = parserOf(LogPeriodResource, 'message.malformed');
const compositeParser = parserOf(CompositeLogResource, 'message.malformed');
const rootParser = parserOf(RootFile, 'message.malformed');
const monitorLogParser = parserOf(MonitorLogResource, 'message.malformed');

/** Missing tiles and documents are null; other transport errors are thrown. */
export class LogClient {
  readonly #send: Transport;

  constructor(send: Transport) {
    this.#send = send;
  }

  /** The newest cosigned checkpoint, as a signed note. Throws `not_found` before there is one. */
  async checkpoint(): Promise<string> {
    return textOf(await this.#get('/log/checkpoint'));
  }

  /** `path` comes from `tilePath` or `entriesPath`. */
  tile(path: string): Promise<Uint8Array | null> {
    return unlessNotFound(this.#get(`/log/${path}`));
  }

  /** Fetches a document by its hex digest. Throws `message.malformed`, or `gone` if it expired. */
  async payload(digest: string): Promise<Envelope | null> {
    const bytes = await unlessNotFound(this.#get(`/log/payload/${digest}`));
    return bytes && envelopeParser.parseJson(textOf(bytes), 'the logged document');
  }

  /** Fetches all pages of one monitor's logged documents. */
  async monitorLog(monitor: string, after = 0): Promise<MonitorLogResource> {
    const bytes = await this.#get(`/log/monitors/${encodeURIComponent(monitor)}?after=${after}`);
    const page = monitorLogParser.parseJson(textOf(bytes), `the log of ${monitor}`);
    if (page.next === null || page.next <= after) return page;
    const rest = await this.monitorLog(monitor, page.next);
    return { ...rest, documents: [...page.documents, ...rest.documents] };
  }

  /** What witnesses gave back of one monitor after a restore. */
  async recoveredRecords(monitor: string): Promise<Envelope[]> {
    const bytes = await this.#get(`/log/monitors/${encodeURIComponent(monitor)}/recovered`);
    return envelopesParser.parseJson(textOf(bytes), `the recovered records of ${monitor}`);
  }

  async period(from: string, to: string): Promise<LogPeriodResource> {
    const bytes = await this.#get(`/log/period?from=${from}&to=${to}`);
    return periodParser.parseJson(textOf(bytes), 'the checkpoints around the period');
  }

  async composite(monitor: string, from: string, to: string): Promise<CompositeLogResource> {
    const bytes = await this.#get(`/log/composites/${monitor}?from=${from}&to=${to}`);
    return compositeParser.parseJson(textOf(bytes), `the members of ${monitor}`);
  }

  /** As the server claims it. */
  async rootFile(): Promise<RootFile | null> {
    const bytes = await unlessNotFound(this.#get('/v1/keys/root'));
    return bytes && rootParser.parseJson(textOf(bytes), 'the root file');
  }

  /** A tile's leaves with their batches: lines, compressed with Brotli. */
  batches(tile: number): Promise<Uint8Array> {
    return this.#get(`/log/batches/${tile}`);
  }

  /** All signed results of an hour since the epoch, likewise. */
  results(hour: number): Promise<Uint8Array> {
    return this.#get(`/log/results/${hour}`);
  }

  /** All versions of the key ring, oldest first. */
  async keyRings(): Promise<SignedRing[]> {
    return parseKeyRings(
      textOf(await this.#get('/.well-known/trustmonitor/keyring.json?small=true')),
    );
  }

  #get(path: string): Promise<Uint8Array> {
    return this.#send({ method: 'GET', path });
  }
}

/** Key rings as the API publishes them. Throws `message.malformed`. */
export function parseKeyRings(text: string): SignedRing[] {
  const versions = parseJson(text);
  if (!Array.isArray(versions)) {
    throw new TrustMonitorError('message.malformed', 'the key rings are not a list');
  }
  return versions.map((each, at) => ringParser.parse(each, `key ring ${at + 1}`));
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new TrustMonitorError('message.malformed', 'the key rings are not JSON', { cause });
  }
}

async function unlessNotFound(bytes: Promise<Uint8Array>): Promise<Uint8Array | null> {
  try {
    return await bytes;
  } catch (error) {
    if (isTrustMonitorError(error, 'not_found')) return null;
    throw error;
  }
}

/** Throws `message.malformed`. */
function textOf(bytes: Uint8Array): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new TrustMonitorError('message.malformed', 'the answer is not UTF-8', { cause });
  }
}
