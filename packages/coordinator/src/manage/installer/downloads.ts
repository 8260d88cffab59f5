/** The files that a server hands out below `/install/`, and the line that installs each. */
import { stat } from 'node:fs/promises';
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { TrustMonitorError, type DownloadsResource } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { packClient, packCommandLine, packFromProgram } from './archives.ts';
import { DigestCache, FileCache, type CachedFile } from './file-cache.ts';
import { pinOf, writeCurl, type InstallerSettings } from './line.ts';
import { prepareNode } from './node.ts';
import { locateAgent, locateInProgram, readVersion } from './program.ts';

type ReadDocument = () => Promise<object>;

const client =
  (language: Parameters<typeof packClient>[0]) => async (scratch: string, read: ReadDocument) =>
    packClient(language, await read(), scratch);

/** Served as they are, so that they need no writable cache. */
const PLAIN = {
  'verify.mjs': () => locateInProgram('packages/cli/dist/verify.mjs'),
  'agent.js': locateAgent,
};

const PACKED = {
  'cli.tgz': packCommandLine,
  'client-typescript.tgz': client('typescript'),
  'client-python.tgz': client('python'),
  'client-go.tgz': client('go'),
  'chart.tgz': () => packFromProgram({ 'deploy/kubernetes/trustmonitor': 'trustmonitor' }),
  'monitoring.tgz': () =>
    packFromProgram({
      'deploy/prometheus/rules.yml': 'trustmonitor-monitoring/rules.yml',
      'deploy/grafana/dashboards': 'trustmonitor-monitoring/dashboards',
    }),
};

export type FileName = keyof typeof PLAIN | keyof typeof PACKED;
export const FILE_NAMES = Object.keys({ ...PLAIN, ...PACKED }) as FileName[];
const isPlain = (name: FileName): name is keyof typeof PLAIN => name in PLAIN;

type Download = DownloadsResource['downloads'][number];

/** A line pipes the command line's install script into `shell`, or downloads the file and runs `after`. */
const LINES: readonly ({ id: Download['id']; file: FileName } & {
  shell?: string;
  after?: string;
})[] = [
  { id: 'cli', file: 'cli.tgz', shell: 'sh' },
  { id: 'verifier', file: 'verify.mjs', after: 'node verify.mjs --help' },
  { id: 'agent', file: 'agent.js' },
  { id: 'terraform', file: 'cli.tgz', shell: 'sh -s terraform install' },
  { id: 'typescript', file: 'client-typescript.tgz', after: 'npm install ./client-typescript.tgz' },
  { id: 'python', file: 'client-python.tgz', after: 'pip install ./client-python.tgz' },
  {
    id: 'go',
    file: 'client-go.tgz',
    after:
      'tar -xzf client-go.tgz && go mod edit -require trustmonitor@v0.0.0 -replace trustmonitor=./trustmonitor-go',
  },
  { id: 'chart', file: 'chart.tgz', after: 'helm show values chart.tgz' },
  { id: 'monitoring', file: 'monitoring.tgz', after: 'tar -xzf monitoring.tgz' },
];

export class Downloads {
  readonly #settings: InstallerSettings;
  readonly #readDocument: ReadDocument;
  readonly #plain = new DigestCache();
  readonly #files: FileCache;
  /** Apart from the others, which must not wait for a download from the internet. */
  readonly #nodes: FileCache;

  /** `readDocument` returns the OpenAPI document, from which the clients are generated. */
  constructor(settings: InstallerSettings, readDocument: ReadDocument, log: Logger) {
    const folder = join(settings.cacheFolder, 'downloads');
    const report = (file: string, err: unknown): void =>
      log.warn({ err, file }, 'cannot prepare a download');
    this.#settings = settings;
    this.#readDocument = readDocument;
    this.#files = new FileCache(folder, report);
    this.#nodes = new FileCache(folder, report);
  }

  async prepare(name: FileName): Promise<CachedFile> {
    if (isPlain(name)) return this.#plain.describe(PLAIN[name]());
    // A checkout is built again without a change of its version.
    const build = `${await readVersion()} ${(await stat(locateAgent())).ctimeMs}`;
    const produce = (scratch: string) => PACKED[name](scratch, this.#readDocument);
    return this.#files.get(name, hash('sha256', build).slice(0, 16), produce).catch(refuse(name));
  }

  prepareNode(platform: string): Promise<CachedFile> {
    return prepareNode(platform, this.#settings.nodeMirror, this.#nodes).catch(
      refuse(`Node.js for ${platform}`),
    );
  }

  /** As `sha256sum` writes them. */
  async listChecksums(): Promise<string> {
    const lines = FILE_NAMES.map(async (name) => `${(await this.prepare(name)).sha256}  ${name}\n`);
    return (await Promise.all(lines)).join('');
  }

  async describe(): Promise<DownloadsResource> {
    const base = `${this.#settings.publicUrl}/install`;
    const pin = await pinOf(this.#settings);
    const script = writeCurl(`${base}/cli`, pin);
    const downloads = LINES.map(async ({ id, file, shell, after }): Promise<Download> => {
      const { sha256, bytes } = await this.prepare(file);
      const url = `${base}/${file}`;
      const piped = shell && `${pin === null ? script : `(${script})`} | ${shell}`;
      const saved = after && `${writeCurl(url, pin, 'O')} && ${after}`;
      return { id, file, url, bytes, sha256, command: piped ?? saved ?? null };
    });
    return { version: await readVersion(), downloads: await Promise.all(downloads) };
  }
}

/** The cause stays in the log: it may name paths and mirrors, and anybody can ask. */
const refuse =
  (what: string) =>
  (cause: unknown): never => {
    throw new TrustMonitorError('download.unavailable', `the server cannot prepare ${what}`, {
      hint: 'Its log has the reason. It needs a writable TM_CACHE_DIR, and for Node.js of another platform, nodejs.org or TM_NODE_MIRROR.',
      cause,
    });
  };
