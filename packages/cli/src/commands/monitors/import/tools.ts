/** The tools that `trustmonitor import` reads. */
import {
  BETTER_STACK_API,
  CHECKLY_API,
  importBetterStack,
  importBlackbox,
  importCheckly,
  importGatus,
  importHar,
  importHttpFile,
  importHurl,
  importKuma,
  importList,
  importOpenApi,
  importPostman,
  importRecorder,
  importUpptime,
  importUptimeRobot,
  UPTIME_ROBOT_API,
  type Imported,
  type Service,
  type SourceFile,
  type SourceText,
} from '@trustmonitor/import';
import { decodeText } from '@trustmonitor/protocol';
import type { Context } from '@trustmonitor/cli-base/context';
import { readKuma } from './kuma-source.ts';
import { readSourceFile, readTexts } from './read-texts.ts';

export interface Tool {
  readonly name: string;
  readonly reads: string;
  readonly isOneFile?: boolean;
  /** Whether `${NAME}` is literal text rather than a variable. */
  readonly isLiteral: boolean;
  readonly read: (files: readonly string[], context: Context) => Promise<Imported>;
  /** For a hosted service, which is asked if no file is named. */
  readonly api?: {
    readonly service: Service;
    readonly read: (pages: readonly SourceText[]) => Imported;
  };
}

const fromBytes =
  (read: (files: readonly SourceFile[]) => Imported): Tool['read'] =>
  async (files) =>
    read(await Promise.all(files.map((file) => readSourceFile(file))));

const fromTexts = (read: (files: readonly SourceText[]) => Imported): Tool['read'] =>
  fromBytes((files) =>
    readTexts(
      files.map(({ file, bytes }) => ({ file, text: decodeText(bytes, file) })),
      read,
    ),
  );

/** To add a tool, write its importer in packages/import and list it here. */
export const TOOLS: readonly Tool[] = [
  {
    name: 'list',
    reads: 'URLs or host names: one a line, CSV or xlsx',
    isLiteral: true,
    read: fromBytes(importList),
  },
  {
    name: 'gatus',
    reads: 'the configuration of Gatus: a file, or all files of its folder',
    isLiteral: false,
    read: fromTexts(importGatus),
  },
  {
    name: 'uptime-kuma',
    reads: 'kuma.db of Uptime Kuma, a dump of its MariaDB, or a JSON backup',
    isOneFile: true,
    isLiteral: true,
    read: async ([file = '']) => importKuma(await readKuma(file, (source) => source), Date.now()),
  },
  {
    name: 'upptime',
    reads: '.upptimerc.yml of Upptime',
    isLiteral: false,
    read: fromTexts(importUpptime),
  },
  {
    name: 'blackbox',
    reads: 'the configurations of blackbox_exporter and Prometheus, targets and Probe resources',
    isLiteral: true,
    read: fromTexts(importBlackbox),
  },
  {
    name: 'checkly',
    reads: 'checks of Checkly: the response of GET /v1/checks, page by page',
    isLiteral: true,
    read: fromTexts(importCheckly),
    api: { service: CHECKLY_API, read: (pages) => importCheckly(pages, true) },
  },
  {
    name: 'better-stack',
    reads: 'monitors and heartbeats of Better Stack: the responses of its API',
    isLiteral: true,
    read: fromTexts(importBetterStack),
    api: { service: BETTER_STACK_API, read: importBetterStack },
  },
  {
    name: 'uptime-robot',
    reads: 'monitors of UptimeRobot: the response of GET /v3/monitors or getMonitors',
    isLiteral: true,
    read: fromTexts(importUptimeRobot),
    api: { service: UPTIME_ROBOT_API, read: importUptimeRobot },
  },
  {
    name: 'postman',
    reads: 'a collection of Postman as journeys, with exported environments',
    isLiteral: false,
    read: fromTexts(importPostman),
  },
  {
    name: 'har',
    reads: 'a browser recording (HAR) as a journey',
    isLiteral: false,
    read: fromTexts(importHar),
  },
  {
    name: 'recorder',
    reads: 'recordings of Chrome’s Recorder (JSON) as browser checks',
    isLiteral: true,
    read: fromTexts(importRecorder),
  },
  {
    name: 'http',
    reads: 'the requests of .http files as journeys, with http-client.env.json',
    isLiteral: false,
    read: fromTexts(importHttpFile),
  },
  {
    name: 'hurl',
    reads: 'Hurl files as journeys, with files of variables',
    isLiteral: false,
    read: fromTexts(importHurl),
  },
  {
    name: 'openapi',
    reads: 'a description of an API (OpenAPI, Swagger) as journeys to fill in',
    isLiteral: false,
    read: fromTexts(importOpenApi),
  },
];
