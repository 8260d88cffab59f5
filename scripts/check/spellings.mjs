// Only the codec of check definitions knows how a check is spelled in its signed form. `npm run check` holds that.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const CODEC = 'packages/protocol/src/check-definitions/codec/';
const SQL_SOURCES = 'packages/coordinator/src/';
const SQL_CODEC = ['check-columns.ts', 'is-composite.sql'].map(
  (name) => `${SQL_SOURCES}platform/store/${name}`,
);
const PUBLIC_INDEX = 'packages/protocol/src/index.ts';

/** Packages that carry a definition, but neither define its format, verify it nor probe it. */
const READERS =
  /^packages\/(?:alerting|auditor|channels|cli|cli-base|console|coordinator|import|supervisor)\//;

const COMMENT = /^\s*(?:\/\/|--|\/?\*).*$/gm;

/** Each with its advice. */
const FOR_ALL = [
  [/trustmonitor-(?:final-url|page-text|number)\b/, 'call decodeAssertion'],
  [/periodMs [!=]== 0\b/, 'call decodeType'],
  [
    /\{check,(?:type|heartbeat|plugin|assertions)\b|'check' *->>? *'(?:type|heartbeat|plugin|assertions)'/,
    'use check-columns.ts',
  ],
];

/** In these packages, `check` is the signed definition. Only `heartbeat` and `plugin` stand for other types. */
const FOR_READERS = [
  [
    /\bcheck\??\.type\b(?! [!=]== '(?!heartbeat|plugin))|\bcheck\??\.(?:heartbeat|plugin)\b|'(?:heartbeat|plugin)' in [\w.?]*check\b/,
    'call decodeCheck or decodeType',
  ],
];

/**
 * No other source reads a spelling, or imports any file of the codec but `index.ts`.
 * @param {string} baseDir
 * @param {readonly { source: string, dependencies: readonly { resolved: string }[] }[]} modules
 * @returns {{ rule: string, text: string }[]}
 */
export function checkSpellings(baseDir, modules) {
  if (!modules.some(({ source }) => source === `${CODEC}public.ts`)) return [];
  const read = (source) => readFileSync(join(baseDir, source), 'utf8').replace(COMMENT, '');
  const functions = readdirSync(join(baseDir, SQL_SOURCES), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.sql'))
    .map((path) => ({ source: SQL_SOURCES + path, dependencies: [] }));
  return [...modules, ...functions]
    .filter(({ source }) => /^packages\/[^/]+\/src\//.test(source))
    .filter(({ source }) => !source.startsWith(CODEC) && !SQL_CODEC.includes(source))
    .flatMap(({ source, dependencies }) => {
      const text = read(source);
      const found = [...FOR_ALL, ...(READERS.test(source) ? FOR_READERS : [])].flatMap(
        ([pattern, advice]) => {
          const [match] = pattern.exec(text) ?? [];
          return match ? `reads a spelling (${match.replace(/\s+/g, ' ')}); ${advice}` : [];
        },
      );
      const inner = dependencies
        .map(({ resolved }) => resolved)
        .filter((file) => file.startsWith(CODEC) && file !== `${CODEC}index.ts`)
        .filter((file) => source !== PUBLIC_INDEX || file !== `${CODEC}public.ts`)
        .map((file) => `imports ${file}; use the codec's index.ts`);
      return [...found, ...inner].map((what) => ({
        rule: 'only-the-codec',
        text: `only-the-codec: ${source} ${what}`,
      }));
    });
}
