/**
 * Finds the evidence in what a reader was sent: signed files, PDFs, and archives or folders of both. Nothing is verified.
 *
 * A file that the reader names counts by its content. A file inside something else counts if its name ends in `.json`,
 * `.pdf` or `.zip`, and is otherwise listed as skipped. So a PDF without evidence cannot hide among genuine ones.
 */
import {
  asWritten,
  decodeText,
  isTrustMonitorError,
  parserOf,
  RootFile,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { malformed, tooLarge } from '../errors.ts';
import { ROOT_FILE_TYPE } from '../keyring/sign.ts';
import { MAX_CONTAINER_BYTES, MAX_ROOT_FILE_BYTES } from '../limits.ts';
import { printable } from '../verify/checklist.ts';
import { Budget, mebibytes, type Entry } from './budget.ts';
import { spell } from './pdf-syntax.ts';
import { isPdf, listAttachments } from './pdf.ts';
import { isZip, listZip } from './zip.ts';

export interface EvidenceFile {
  /** With what holds it: `march.zip/report.pdf/uptime-shop.json`. */
  readonly name: string;
  readonly bytes: Uint8Array;
  /** The PDF that it is attached to, whose pages nobody signed. */
  readonly pdf: string | null;
}

export interface Unpacked {
  readonly evidence: readonly EvidenceFile[];
  /** Root files that came along. Only a fingerprint from elsewhere makes one trusted. */
  readonly roots: readonly RootFile[];
  /** Files that should hold evidence, and cannot be read. Each fails the verification. */
  readonly refused: readonly { readonly name: string; readonly reason: string }[];
  readonly skipped: readonly string[];
}

const rootParser = parserOf(RootFile, 'input.malformed');

/** Its methods throw only `input.too_large`. */
export class Unpacker implements Unpacked {
  readonly evidence: EvidenceFile[] = [];
  readonly roots: RootFile[] = [];
  readonly refused: { name: string; reason: string }[] = [];
  readonly skipped: string[] = [];
  readonly #budget = new Budget();

  /** Whether a file in a folder or an archive is worth reading. macOS keeps a file's attributes in `._NAME`. */
  static wants(path: string): boolean {
    return /\.(?:json|pdf|zip)$/i.test(path) && !/(?:^|[/\\])\._[^/\\]*$/.test(path);
  }

  /** A name as it is listed: safe for terminals and pages. */
  static readonly label = printable;

  skip(name: string): void {
    this.#budget.countFile();
    this.skipped.push(printable(name));
  }

  add(name: string, bytes: Uint8Array): this {
    this.#attempt(printable(name), (shown) => {
      if (bytes.length > MAX_CONTAINER_BYTES) {
        throw tooLarge(`it is larger than ${mebibytes(MAX_CONTAINER_BYTES)}`);
      }
      this.#budget.countFile();
      this.#budget.countBytes(bytes.length);
      const add = this.#addDocument.bind(this);
      if (isZip(bytes)) this.#addEach(shown, listZip(bytes, this.#budget), add);
      else add(shown, bytes);
    });
    return this;
  }

  #addDocument(name: string, bytes: Uint8Array): void {
    if (isZip(bytes)) throw malformed('it is an archive in an archive: unpack the outer one first');
    if (isPdf(bytes)) this.#addPdf(name, bytes);
    else this.#addPlain(name, bytes, null);
  }

  #addPdf(name: string, bytes: Uint8Array): void {
    const count = (): number => this.evidence.length + this.refused.length;
    const before = count();
    this.#addEach(name, listAttachments(bytes, this.#budget), (inner, content) =>
      this.#addPlain(inner, content, name),
    );
    if (count() > before) return;
    throw malformed(
      'the PDF has no signed attachment. Printing to PDF removes it: ask the sender for the original',
    );
  }

  #addPlain(name: string, bytes: Uint8Array, pdf: string | null): void {
    const root = asRootFile(bytes);
    if (root === null) this.evidence.push({ name, bytes: asWritten(bytes), pdf });
    else this.roots.push(root);
  }

  #addEach(
    outer: string,
    entries: readonly Entry[],
    add: (name: string, bytes: Uint8Array) => void,
  ): void {
    for (const { name, read } of entries) {
      const path = `${outer}/${printable(name)}`;
      if (Unpacker.wants(name)) this.#attempt(path, () => add(path, read()));
      else this.skipped.push(path);
    }
  }

  #attempt(name: string, work: (name: string) => void): void {
    try {
      work(name);
    } catch (error) {
      if (!isTrustMonitorError(error)) throw error;
      if (error.code === 'message.malformed') this.refused.push({ name, reason: error.message });
      else if (error.message.startsWith(`${name}/`)) throw error;
      else throw new TrustMonitorError(error.code, `${name}: ${error.message}`);
    }
  }
}

function asRootFile(bytes: Uint8Array): RootFile | null {
  if (bytes.length > MAX_ROOT_FILE_BYTES) return null;
  try {
    return rootParser.parseJson(decodeText(bytes));
  } catch (cause) {
    if (!spell(asWritten(bytes)).includes(ROOT_FILE_TYPE)) return null;
    throw malformed(
      'it is a root file that was edited or damaged: ask the sender for the original',
      cause,
    );
  }
}
