/**
 * Whole tables of an SQLite file (https://sqlite.org/fileformat2.html, 1.6 and 2).
 *
 * The console reads such files too. SQLite for browsers needs WebAssembly, which the console's CSP forbids, or the whole file in
 * memory; a kuma.db is often gigabytes of history. This reads only the pages of the tables that are asked for.
 *
 * No page is read twice for a table, and the rows of a page must fit into it. So however damaged a file is, the work is
 * bounded by its size.
 */
import { columnsOf } from './columns.ts';
import { unreadable, type SqliteFile } from './file.ts';
import { openPages, type Pages } from './pages.ts';
import { readValues, readVarint, type Decoder, type Value } from './record.ts';

/** Node and browsers have it; this package is compiled without the types of either. */
declare const TextDecoder: new (encoding: string) => Decoder;

type Row = Readonly<Record<string, Value>>;
type Take = (rowId: number, values: readonly Value[]) => void;

interface Tree extends Pages {
  readonly text: Decoder;
}

const INTERIOR = 5;
const LEAF = 13;
/** SQLite's own limit. */
const MAX_COLUMNS = 2_000;

/** Keeps the rows, unless it is given `take`. A table that does not exist has none. */
type TableReader = (table: string, take?: (row: Row) => void) => Promise<Row[]>;

/** `log` is its `-wal` file. Throws `input.malformed` for a damaged file, and so does the reader. */
export async function openSqlite(file: SqliteFile, log?: SqliteFile): Promise<TableReader> {
  const pages = await openPages(file, log);
  const schema: (readonly Value[])[] = [];
  await visitTable(1, pages, (_rowId, values) => schema.push(values));
  return async (table, take) => {
    const found = schema.find(([type, name]) => type === 'table' && name === table);
    if (found === undefined) return [];
    const [root, sql] = found.slice(3);
    const columns = columnsOf(String(sql));
    if (columns.length === 0 || columns.length > MAX_COLUMNS)
      throw unreadable(`the definition of its table ${table} is damaged`);
    const rows: Row[] = [];
    await visitTable(Number(root), pages, (rowId, values) => {
      const row: Record<string, Value> = {};
      for (const [i, { name, isRowId, fallback }] of columns.entries()) {
        const value = isRowId ? rowId : values[i];
        row[name] = value === undefined ? fallback : value;
      }
      if (take === undefined) rows.push(row);
      else take(row);
    });
    return rows;
  };
}

function visitTable(root: number, pages: Pages, take: Take): Promise<void> {
  const seen = new Set<number>();
  const read = (page: number): Promise<DataView> => {
    if (seen.has(page)) throw damaged(page);
    seen.add(page);
    return pages.read(page);
  };
  return visitPage(root, { ...pages, read, text: new TextDecoder(pages.encoding) }, take);
}

const damaged = (page: number, cause?: unknown) => unreadable(`its page ${page} is damaged`, cause);

async function visitPage(number: number, tree: Tree, take: Take): Promise<void> {
  const page = await tree.read(number);
  const header = number === 1 ? 100 : 0;
  const type = page.getUint8(header);
  if (type !== LEAF && type !== INTERIOR) throw damaged(number);
  try {
    const cells = Array.from({ length: page.getUint16(header + 3) }, (_, i) =>
      page.getUint16(header + (type === LEAF ? 8 : 12) + 2 * i),
    );
    if (type === LEAF) await visitLeaf(page, cells, tree, take);
    else for (const at of [...cells, header + 8]) await visitPage(page.getUint32(at), tree, take);
  } catch (error) {
    throw error instanceof RangeError ? damaged(number, error) : error;
  }
}

async function visitLeaf(page: DataView, cells: readonly number[], tree: Tree, take: Take) {
  let freeBytes = tree.usableBytes;
  for (const cell of cells) {
    const [size, keyAt] = readVarint(page, cell);
    const [rowId, start] = readVarint(page, keyAt);
    const local = new DataView(page.buffer, start, countLocalBytes(size, tree.usableBytes));
    freeBytes -= local.byteLength;
    if (freeBytes < 0) throw new RangeError('its rows overlap');
    const record = local.byteLength === size ? local : await joinOverflow(local, size, tree);
    take(rowId, readValues(record, tree.text));
  }
}

/** How much of a row is on its page. */
function countLocalBytes(size: number, usableBytes: number): number {
  const max = usableBytes - 35;
  if (size <= max) return size;
  const least = Math.floor(((usableBytes - 12) * 32) / 255) - 23;
  const surplus = least + ((size - least) % (usableBytes - 4));
  return surplus <= max ? surplus : least;
}

/** The rest of a long row is in a chain of pages. Its size is not trusted before they are read. */
async function joinOverflow(local: DataView, size: number, tree: Tree): Promise<DataView> {
  const { buffer, byteOffset, byteLength } = local;
  const parts = [new Uint8Array(buffer, byteOffset, byteLength)];
  let next = new DataView(buffer).getUint32(byteOffset + byteLength);
  for (let left = size - byteLength; left > 0; left -= tree.usableBytes - 4) {
    const overflow = await tree.read(next);
    parts.push(new Uint8Array(overflow.buffer, 4, Math.min(left, tree.usableBytes - 4)));
    next = overflow.getUint32(0);
  }
  const whole = new Uint8Array(size);
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return new DataView(whole.buffer);
}
