/** `--report`, and the screenshots of failed browser checks. */
import { appendFile, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Context } from '@trustmonitor/cli-base/context';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { listVotes, type Outcome, type SuiteResult } from '../suite/outcome.ts';
import { renderAnnotations } from './github.ts';
import { renderJunit } from './junit.ts';
import { renderMarkdown } from './markdown.ts';

type Environment = Context['settings']['environment'];

const RENDERERS = {
  junit: renderJunit,
  markdown: renderMarkdown,
  github: (result: SuiteResult, environment: Environment) =>
    renderAnnotations(result, environment['GITHUB_WORKSPACE'] ?? '.'),
};

export interface Report {
  readonly format: keyof typeof RENDERERS;
  /** Null for standard output. */
  readonly path: string | null;
}

const refuse = (message: string, hint: string) =>
  new TrustMonitorError('input.malformed', message, { where: '--report', hint });

/** GitHub picks its commands out of the log, so they share standard output with the text. */
export const takesOutput = ({ format, path }: Report): boolean =>
  path === null && format !== 'github';

/** Reads `FORMAT` or `FORMAT=FILE`. Throws `input.malformed`. */
export function parseReports(texts: readonly string[], isJson: boolean): Report[] {
  const reports = texts.map((text): Report => {
    const [, format = '', path = '-'] = /^(\w+)(?:=(.+))?$/s.exec(text) ?? [];
    if (Object.hasOwn(RENDERERS, format))
      return { format: format as Report['format'], path: path === '-' ? null : path };
    throw refuse(
      `"${text}" is not a report`,
      'write junit, markdown or github, and =FILE for a file: --report junit=checks.xml',
    );
  });
  const paths = [...reports.map(({ path }) => path), ...(isJson ? [null] : [])];
  const shared = paths.find((path, i) => paths.indexOf(path) < i);
  if (shared === undefined) return reports;
  throw refuse(
    `two outputs would go to ${shared ?? 'standard output'}`,
    'give each report a file: --report junit=checks.xml',
  );
}

/** Empties the files, so that a wrong path fails early, and no earlier run's report stands for this one. */
export async function clearReports(reports: readonly Report[]): Promise<void> {
  for (const { path } of reports) if (path !== null) await save(path, '');
}

export async function writeReports(
  reports: readonly Report[],
  result: SuiteResult,
  { terminal, settings: { environment } }: Context,
): Promise<void> {
  for (const { format, path } of reports) {
    const text = RENDERERS[format](result, environment);
    if (path === null) terminal.raw(Buffer.from(text));
    else await save(path, text);
    const summary = format === 'github' && environment['GITHUB_STEP_SUMMARY'];
    if (summary) await save(summary, renderMarkdown(result), appendFile);
  }
}

/** Returns the outcome with the paths of its screenshots, and without their bytes. */
export async function saveScreenshots(outcome: Outcome, folder: string): Promise<Outcome> {
  const screenshots: string[] = [];
  for (const vote of listVotes(outcome)) {
    if (vote.screenshot === undefined) continue;
    const path = join(folder, `${outcome.check.id}.${vote.region}.jpg`);
    await save(path, Buffer.from(vote.screenshot, 'base64'));
    delete vote.screenshot;
    screenshots.push(path);
  }
  return { ...outcome, screenshots };
}

/** Throws `data.unwritable`. */
async function save(path: string, content: string | Buffer, write = writeFile): Promise<void> {
  try {
    await mkdir(dirname(path), { recursive: true });
    await write(path, content);
  } catch (cause) {
    throw new TrustMonitorError('data.unwritable', `${path} cannot be written`, {
      hint: 'name a file in a folder where this user may write',
      cause,
    });
  }
}
