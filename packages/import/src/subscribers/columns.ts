/** Finds the header of a table of subscribers, and what its columns say against a row. */
import { normalizeText } from '@trustmonitor/protocol';
import { refused } from '../json-source.ts';
import type { Row, Sheet } from '../list/sheet.ts';
import { isBlank, isUnset, isYes } from './truth.ts';

/** How tools and people say that somebody wants no mail. */
const REFUSAL = String.raw`unsub(?:scribed?|scription|bed)?|opt(?:ed)? ?outs?|(?:do not|don['’]?t) (?:e ?mail|mail|contact|send|notify)|abgemeldet|abbestellt|désabonnée?|désinscrite?|dado de baja|descadastrado`;

/** In lower case, with spaces between the words. The first that fits counts. */
const HEADINGS = {
  email:
    /^(?:(?:subscriber|contact) )?(?:e ?mail|mail|courriel|correo)(?: ?(?:address|adresse))?$|^adresse e ?mail$/,
  /** It may be a postal address too. */
  recipient: /^(?:address|recipient|subscriber|contact)$/,
  components:
    /^(?:subscribed )?(?:components?|services?|komponenten)(?: (?:ids?|names?|subscriptions?))?$/,
  mode: /^(?:(?:subscriber|subscription) )?(?:mode|type|method|kind|channel)$/,
  endpoint: /^(?:endpoint|webhook)(?: url)?$/,
  state: /^(?:(?:subscriber|subscription|e ?mail|marketing) )*(?:status|state)$/,
  /** Anything in it but "no" leaves the row out. */
  stopped: new RegExp(
    String.raw`^(?!.*\b(?:link|url|token|sms|phone|fax)\b)(?:.* )?(?:${REFUSAL}|no e ?mails?|dnc|quarantined?|bounced?|suspended|suppressed|blocked|bl[ao]cklisted|complained|deleted|inactive|disabled)(?: |$)`,
  ),
  /** "No", or nothing, leaves the row out. */
  agreed:
    /^(?:(?:is|has|e ?mail|marketing) )*(?:confirmed|verified|subscribed?|active|enabled|opt(?:ed)? ?in|consent(?:ed| given)?|agreed|accepts (?:e ?mail )?marketing)(?: (?:at|on|date|status))?$/,
  /** Such as "Customer email", which may be somebody else's than the subscriber's. */
  otherEmail: /(?:e ?mail| mail|courriel|correo)(?: ?(?:address|adresse))?(?: ?\d)?$/,
} as const;

type Heading = keyof typeof HEADINGS;
/** The user says which column is `consent`, and which is `ignored`. */
export type Meaning = Heading | 'consent' | 'ignored';

export interface Columns {
  /** Null if the table has none. */
  readonly header: readonly string[] | null;
  /** The header, or else a row above the addresses that has no known heading. */
  readonly labels: readonly string[];
  /** The line of the header, or of the first address. Titles stand above it. */
  readonly firstLine: number;
  readonly meanings: readonly (Meaning | undefined)[];
  readonly email?: number | undefined;
  readonly components?: number | undefined;
}

export const MAX_HEADING_CHARS = 100;
const MAX_TITLE_ROWS = 30;
const MAX_NAMED_COLUMNS = 5;

const toWords = (cell: string): string =>
  normalizeText(cell.slice(0, MAX_HEADING_CHARS), 'NFKC')
    .replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .replace(/[([].*$/, '')
    .replaceAll(/[\s_:*?#‐–—-]+/g, ' ')
    .trim();

function readMeaning(heading: string): Meaning | undefined {
  const words = toWords(heading);
  return (Object.keys(HEADINGS) as Heading[]).find((key) => HEADINGS[key].test(words));
}

const isEmail = (meaning: Meaning | undefined): boolean =>
  meaning === 'email' || meaning === 'otherEmail';

/** A title may have a word of a heading, but seldom names the addresses. */
function rateHeader({ cells }: Row): number {
  const meanings = cells.flatMap((cell) => readMeaning(cell) ?? []);
  return meanings.length + (meanings.some(isEmail) ? 1 : 0);
}

/** Throws `input.malformed` if the table does not say which of its addresses are the subscribers. */
export function findColumns({ name, rows }: Sheet, isAddress: (cell: string) => boolean): Columns {
  const places = rows.map(({ cells }) => cells.flatMap((cell, i) => (isAddress(cell) ? i : [])));
  const first = places.findIndex((own) => own.length > 0);
  const filled = [...new Set(places.flat())].sort((a, b) => a - b);
  const above = rows
    .slice(0, Math.min(Math.max(first, 0), MAX_TITLE_ROWS))
    .filter(({ cells }) => !cells.some((cell) => cell.includes('@')));
  const [header] = above
    .filter((row) => rateHeader(row) > 0)
    .toSorted((a, b) => rateHeader(b) - rateHeader(a));
  const countCells = ({ cells }: Row): number => cells.filter(Boolean).length;
  if (header === undefined) {
    const unknown = above.findLast((row) => countCells(row) > 1);
    const own = rows.filter((_, i) => places[i]?.length);
    const isList =
      own.length === 1 && own[0]?.cells.every((cell) => cell === '' || cell.includes('@'));
    const hasSeveral = !isList && places.some(({ length }) => length > 1);
    if (hasSeveral || (unknown !== undefined && filled.length > 1))
      throw refuseAmbiguous(name, unknown, filled);
    // Statuspage's template for imports has the kind of subscriber first.
    const firstLine = rows[first]?.line ?? Infinity;
    return { header: null, labels: unknown?.cells ?? [], firstLine, meanings: ['mode'] };
  }
  const meanings = header.cells.map(readMeaning);
  const named = filled.filter((i) => isEmail(meanings[i]));
  const [email = 0] = named.length > 0 ? named : filled;
  const isClear =
    filled.length > 1
      ? named.length === 1 && meanings[email] === 'email'
      : meanings[email] !== undefined || !meanings.some(isEmail);
  if (!isClear) throw refuseAmbiguous(name, header, filled);
  const components = meanings.includes('components') ? meanings.indexOf('components') : undefined;
  return {
    header: header.cells,
    labels: header.cells,
    firstLine: header.line,
    meanings,
    email,
    components,
  };
}

function refuseAmbiguous(sheet: string, header: Row | undefined, columns: readonly number[]) {
  const names = columns.slice(0, MAX_NAMED_COLUMNS).map((i) => {
    const heading = header?.cells[i]?.slice(0, MAX_HEADING_CHARS) ?? '';
    return heading === '' ? `column ${i + 1}` : `"${heading}"`;
  });
  return refused(
    header === undefined ? sheet : `${sheet}:${header.line}`,
    `has addresses in ${names.join(' and ')}, and does not say which are the subscribers`,
    'write "Email" above the column of the subscribers and above no other, or keep one address in each row',
  );
}

const OTHER_MODES = /^(?:sms|webhook|slack|(?:ms|microsoft)?[ _]?teams|integration[ _]partner)$/i;
/** It counts under any heading, and without one. */
const REFUSED = new RegExp(`^(?:${REFUSAL})$`);
const STOPPED =
  /^(?:quarantined|(?:hard )?bounced|cleaned|suspended|suppressed|blocked|bl[ao]cklisted|complained|deleted|inactive|disabled|cancell?ed|declined|denied|revoked|withdrawn)$/;
const UNCONFIRMED =
  /^(?:unconfirmed|unverified|pending|(?:not|non|never) ?(?:confirmed|verified|subscribed))$/;

export interface Objection {
  /** It follows the address. */
  readonly text: string;
  /** The address must get no mail, whatever another row says. */
  readonly isRefusal: boolean;
}

/** Null if nothing speaks against the row. The address of a webhook's row is only where its failures are reported. */
export function findObjection(
  cells: readonly string[],
  { labels, meanings }: Columns,
): Objection | null {
  const objections = Array.from(
    { length: Math.max(cells.length, meanings.length) },
    (_, i) => judgeCell(cells[i] ?? '', meanings[i], labels[i] ?? '') ?? [],
  ).flat();
  return objections.find(({ isRefusal }) => isRefusal) ?? objections[0] ?? null;
}

function judgeCell(cell: string, meaning: Meaning | undefined, heading: string): Objection | null {
  const other = (mode: string) => ({
    text: `subscribed by ${mode}, and only email can be added`,
    isRefusal: false,
  });
  if (meaning === 'mode' && OTHER_MODES.test(cell)) return other(cell);
  if (meaning === 'endpoint' && /^https?:/i.test(cell)) return other('webhook');
  if (meaning === 'components') return null;
  const text = heading === '' ? `has "${cell}"` : `has "${cell}" under "${heading}"`;
  const words = toWords(cell);
  const isState = meaning === 'state' || meaning === 'agreed' || meaning === 'consent';
  if (
    REFUSED.test(words) ||
    (meaning === 'stopped' ? !isUnset(cell) : isState && STOPPED.test(words))
  )
    return { text, isRefusal: true };
  if (isState && UNCONFIRMED.test(words)) return { text, isRefusal: false };
  // A word that is not known may be a no. A date says when they agreed.
  const lacksConsent =
    meaning === 'consent'
      ? !isYes(cell) && !/[1-9]\d*[-./]\d/.test(cell)
      : meaning === 'agreed' && isUnset(cell);
  // An empty cell is no answer, so another row may still give one.
  return lacksConsent ? { text, isRefusal: !isBlank(cell) } : null;
}
