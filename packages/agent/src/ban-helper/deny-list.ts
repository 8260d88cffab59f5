/** Blocks clients in the proxy: a file that its configuration includes, and a reload when the file changes. */
import { chmod, readFile, rename, writeFile } from 'node:fs/promises';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Blocker } from './protocol.ts';
import { run } from './run.ts';

export const DENY_LIST_FORMATS = ['nginx', 'caddy', 'plain'] as const;
export type DenyListFormat = (typeof DENY_LIST_FORMATS)[number];

/** Caddy's matcher needs an address, and no client has this one. */
const UNUSED_ADDRESS = '0.0.0.0/32';

const LINES: Readonly<Record<DenyListFormat, (clients: readonly string[]) => readonly string[]>> = {
  nginx: (clients) => clients.map((client) => `deny ${client};`),
  caddy: (clients) => [
    `@trustmonitor_banned remote_ip ${clients.join(' ') || UNUSED_ADDRESS}`,
    'error @trustmonitor_banned 403',
  ],
  plain: (clients) => clients,
};

export interface DenyListOptions {
  readonly file: string;
  readonly format: DenyListFormat;
  /** A shell command. */
  readonly reload: string;
}

const READABLE = 0o644;

/** Creates the file if it is missing, so that the proxy can include it. Throws `config.invalid`. */
export async function openDenyList({ file, format, reload }: DenyListOptions): Promise<Blocker> {
  const textOf = (clients: readonly string[]): string =>
    [
      '# Written by trustmonitor bans helper; edits are overwritten.',
      ...LINES[format](clients),
      '',
    ].join('\n');
  const write = async (text: string): Promise<void> => {
    const draft = `${file}.tmp`;
    await writeFile(draft, text, { flush: true });
    await chmod(draft, READABLE);
    await rename(draft, file);
  };
  try {
    await write(await readFile(file, 'utf8').catch(() => textOf([])));
  } catch (cause) {
    throw new TrustMonitorError('config.invalid', `cannot write ${file}: ${String(cause)}`, {
      where: '--deny-list',
      hint: 'Use a folder that exists and that the helper can write to.',
      cause,
    });
  }
  let loaded: string | null = null;
  const block: Blocker = async (blocks) => {
    const text = textOf(blocks.map(({ client }) => client).toSorted());
    if (text === loaded) return;
    loaded = null;
    await write(text);
    await run('sh', ['-c', reload]);
    loaded = text;
  };
  return Object.assign(block, { method: format });
}
