/** The settings received at join time: `agent.json` and `joined-root.json` in the data folder. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { JoinedResource, RootFile, Strict, parserOf } from '@trustmonitor/protocol';
import type { Static } from 'typebox';
import { parseDataFile, writeDataFile } from './data-directory.ts';

const { network, agent, region, natsUrl, apiUrl, logVkey } = JoinedResource.properties;
const Joined = Strict({ network, agent, region, natsUrl, apiUrl, logVkey });
export type Joined = Static<typeof Joined>;

const parser = parserOf(Joined, 'config.invalid');

const fileIn = (dataDirectory: string): string => join(dataDirectory, 'agent.json');

export const hasJoined = (dataDirectory: string): boolean => existsSync(fileIn(dataDirectory));

/** Null for an agent that is configured entirely by its environment. Throws `config.invalid`. */
export function readJoined(dataDirectory: string): Promise<Joined | null> {
  const file = fileIn(dataDirectory);
  return parseDataFile(file, (text) => parser.parseJson(text, file), {
    code: 'config.invalid',
    message: `${file} is damaged`,
    hint: 'Restore it from a backup, or join again with a new token that names this agent.',
  });
}

/** Durable when it resolves. Throws `data.unwritable`. */
export async function writeJoined(dataDirectory: string, joined: Joined): Promise<void> {
  await writeDataFile(fileIn(dataDirectory), `${JSON.stringify(joined, null, 2)}\n`);
}

/** Apart from `agent.json`, in which earlier releases refuse other fields. */
export const ROOT_FILE = 'joined-root.json';

export async function writeJoinedRoot(dataDirectory: string, root: RootFile): Promise<void> {
  await writeDataFile(join(dataDirectory, ROOT_FILE), `${JSON.stringify(root)}\n`);
}

/** Null if it was configured by hand, or joined under an earlier release. Throws `config.invalid`. */
export function readJoinedRoot(dataDirectory: string): Promise<RootFile | null> {
  const file = join(dataDirectory, ROOT_FILE);
  return parseDataFile(file, (text) => parserOf(RootFile, 'config.invalid').parseJson(text, file), {
    code: 'config.invalid',
    message: `${file} is damaged`,
    hint: 'Replace it with a copy of the server’s root.json.',
  });
}

/** As environment variables, which the real environment overrides. */
export function settingsOf(joined: Joined | null): Readonly<Record<string, string>> {
  if (joined === null) return {};
  return {
    TM_NETWORK: joined.network,
    TM_AGENT: joined.agent,
    TM_REGION: joined.region,
    TM_NATS_URL: joined.natsUrl,
    TM_API_URL: joined.apiUrl,
    TM_LOG_VKEY: joined.logVkey ?? '',
  };
}
