/** Paths of JSONata (docs.jsonata.org/simple), which Uptime Kuma's queries are written in, as JSON paths. */
import { quoted } from '../quoted.ts';

const NAME = String.raw`[\p{L}_][\p{L}\p{N}_]*|\x60[^\x60]+\x60`;
const LITERAL = String.raw`"[^"\\]*"|'[^'\\]*'|-?(?:0|[1-9]\d*)(?:\.\d+)?|true|false`;
const STEP = new RegExp(
  String.raw`\.(${NAME}|"[^"\\]+")|\[\s*(-?\d+)\s*\]|\[\s*(${NAME})\s*=\s*(${LITERAL})\s*\]`,
  'guy',
);

/** Null for anything but names, indexes and filters such as `[name = "db"]`. `a-b` is a subtraction. */
export function translatePath(query: string): string | null {
  const text = query.trim();
  if (/^(?:true|false|null|"[^"]*")$/.test(text)) return null;
  const rest = text.startsWith('$') ? text.slice(1) : `.${text}`;
  const steps = [...rest.matchAll(STEP)];
  if (steps.map(([whole]) => whole).join('') !== rest) return null;
  const written = steps.map(([, name, index, field = '', value = '']) => {
    if (name !== undefined) return selectMember(name);
    return index === undefined ? `[?@${selectMember(field)} == ${value}]` : `[${Number(index)}]`;
  });
  return `$${written.join('')}`;
}

function selectMember(written: string): string {
  const name = written.replace(/^[`"](.*)[`"]$/s, '$1');
  return /^[A-Za-z_]\w*$/.test(name) ? `.${name}` : `[${quoted(name)}]`;
}

/** Whether it takes a member of something that may be a list. JSONata then looks into each entry. */
export const mayCrossList = (path: string): boolean => /(?:^\$|\w|"\])(?:\.|\[")/.test(path);
