/** Keeps docs/evidence.md in sync with the code. `TM_UPDATE_DOCS=1` updates the page. */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  CHECKS,
  FURTHER_CHECKS,
  MAX_BATCH_BYTES,
  MAX_BATCH_RESULTS,
  MAX_BUNDLE_BYTES,
  MAX_BUNDLE_CONTAINERS,
  MAX_BUNDLE_VALUES,
  MAX_CLOCK_SKEW_MS,
  MAX_LEAF_BYTES,
  REPORT_CHECKS,
  nobleVerifier,
  verifyBundle,
} from '@trustmonitor/evidence';
import { OPERATOR_ROWS } from './fixture/attempts.ts';
import { CLAIM_COLUMNS, CLAIM_ROWS } from './fixture/claims.ts';
import { REPORT_ROWS } from './fixture/report-attempts.ts';
import { workedExample } from './fixture/example.ts';
import { MAX_EXPANDED_BYTES, MAX_KEYRING_BYTES } from '../src/limits.ts';

const PAGE = new URL('../../../docs/evidence.md', import.meta.url);
const { blocks, bundle, rootFile } = workedExample();

const LIMITS = [
  ['a file', `${MAX_BUNDLE_BYTES} bytes`],
  ['objects and lists in a file', String(MAX_BUNDLE_CONTAINERS)],
  ['commas between its values', String(MAX_BUNDLE_VALUES)],
  ['a key ring', `${MAX_KEYRING_BYTES} bytes`],
  ['all key rings, rebuilt', `${MAX_EXPANDED_BYTES} bytes`],
  ['a batch message', `${MAX_BATCH_BYTES} bytes`],
  ['results in a batch', String(MAX_BATCH_RESULTS)],
  ['a result', `${MAX_LEAF_BYTES} bytes`],
  ["an agent's clock against the coordinator's", `${MAX_CLOCK_SKEW_MS} ms`],
];
const tableOf = (rows: readonly (readonly string[])[]) =>
  rows.map((cells) => `| ${cells.join(' | ')} |\n`).join('');

/** Ignores the formatter's padding of table cells. */
const squeezed = (page: string) => page.replaceAll(/ {2,}/g, ' ').replaceAll(/-{3,}/g, '---');

/** The page with everything that comes from the code put in. */
function written(page: string): string {
  let text = page;
  // The page lists what a verifier lets pass. Its checks imply the refusals.
  const passing = (rows: readonly (readonly string[])[]) =>
    rows.filter((row) => row.at(-1)?.startsWith('refused') === false);
  for (const [name, rows] of [
    [
      'operator',
      [
        ['who holds', 'tries', 'result'],
        ['---', '---', '---'],
        ...passing([...OPERATOR_ROWS, ...REPORT_ROWS]),
      ],
    ],
    [
      'claims',
      [CLAIM_COLUMNS, CLAIM_COLUMNS.map(() => '---'), ...passing(CLAIM_ROWS)].map((row) =>
        row.slice(0, -1),
      ),
    ],
    ['limits', [['what', 'limit'], ['---', '---'], ...LIMITS]],
  ] as const) {
    const place = new RegExp(`<!-- ${name} -->\\n\\n(?:\\|.*\\n)*`);
    expect(text, `the page has a place for ${name}`).toMatch(place);
    text = text.replace(place, () => `<!-- ${name} -->\n\n${tableOf(rows)}`);
  }
  for (const [name, value] of Object.entries(blocks)) {
    const place = new RegExp(`<!-- example: ${name} -->\\n(?:\\n\`\`\`text\\n[^\`]*\`\`\`\\n)?`);
    expect(text, `the page has a place for ${name}`).toMatch(place);
    text = text.replace(place, () => `<!-- example: ${name} -->\n\n\`\`\`text\n${value}\n\`\`\`\n`);
  }
  return text;
}

describe('docs/evidence.md', () => {
  it('matches the claims, the limits and the example of the code', () => {
    const page = readFileSync(PAGE, 'utf8');
    const expected = written(page);
    if (process.env['TM_UPDATE_DOCS'] === '1') writeFileSync(PAGE, expected);
    else expect(squeezed(page)).toBe(squeezed(expected));
  });

  it('shows an example that verifies', () => {
    const report = verifyBundle(bundle, rootFile, { verifier: nobleVerifier });
    expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
    expect(report.bundleDigest).toBe(blocks['bundle-digest']);
  });

  it('names the release that each format of results began with, and the changelog lists the newest', () => {
    const changelog = readFileSync(new URL('../../../CHANGELOG.md', import.meta.url), 'utf8');
    const formats = /`v` says its format: 1 since release ([\d.]+), 2 since ([\d.]+)\./.exec(
      squeezed(readFileSync(PAGE, 'utf8')),
    );
    expect(formats?.slice(1)).toEqual(['0.1.0', '0.2.0']);
    expect(changelog).toContain('- Format 2 of signed results:');
  });

  it('describes every check, in order', () => {
    const page = readFileSync(PAGE, 'utf8');
    const listCodes = (text: string, heads: RegExp) =>
      (text.match(heads) ?? []).join().match(/\w+\.\w+/g);
    const section = page.split(/^## /m).find((one) => one.startsWith('Checks, in order')) ?? '';
    expect(listCodes(section, /^\d+\. `[^:]+:/gm)).toEqual(
      Object.keys({ ...CHECKS, ...FURTHER_CHECKS }),
    );
    expect(listCodes(page, /The checks of a report, in order:.*?`\./gs)).toEqual(
      Object.keys(REPORT_CHECKS),
    );
  });
});
