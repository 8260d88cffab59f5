/** Writes a server's keys as `keys init` lays them out, with all that its supervisor gave the coordinator and the agents. */
import { existsSync } from 'node:fs';
import { cp, readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { AGENT_SETTINGS, writeJoined } from '@trustmonitor/agent';
import { brokerTrustOf } from '@trustmonitor/bus';
import { COORDINATOR_SETTINGS } from '@trustmonitor/coordinator/for-commands';
import { formatVkey } from '@trustmonitor/evidence';
import { gatewayUrlOf, OWN_TARGETS } from '@trustmonitor/protocol';
import { renderTrust } from '@trustmonitor/servers';
import { quoted } from '@trustmonitor/cli-base/quoted';
import { writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { COMMAND_SETTINGS } from '@trustmonitor/cli-base/setting-list';
import type { Installation } from '@trustmonitor/supervisor/backup/installation';
import { enrolledAmong } from '@trustmonitor/supervisor/stack/key-ring';
import { ensureKeys, rootFileParser } from '@trustmonitor/supervisor/stack/keys';
import { ensureMembers, type Member } from '@trustmonitor/supervisor/stack/members';
import { OWN_AGENT } from '@trustmonitor/supervisor/stack/own-agent';

export interface Destination {
  readonly paths: StackPaths;
  readonly databaseUrl: string;
  readonly natsUrl: string;
  readonly publicUrl: string;
}

type Values = Readonly<Record<string, string>>;

/** Settings that describe the old machine, its broker or its database. */
const OF_OLD_MACHINE =
  /^(?:TM_(?:TLS_|NATS_|HTTP_ADDR|DATA_DIR|DATABASE_|WATCH_DISK)|NODE_|DATABASE_)/;

/** Returns the folders of the server's own agents. */
export async function writeFiles(
  from: Installation,
  to: Destination,
  note: (line: string) => void,
): Promise<string[]> {
  const { paths, publicUrl } = to;
  await copyKeys(from.paths, paths);
  const { network } = rootFileParser.parseJson(
    await readFile(paths.rootFile, 'utf8'),
    paths.rootFile,
  );
  const keys = await ensureKeys(paths, network);
  const trust = renderTrust(await brokerTrustOf(keys.broker, network));
  await writeAtomically(paths.natsTrustFile, `${trust.join('\n')}\n`, 0o644);

  const members = existsSync(paths.agentsFolder)
    ? await enrolledAmong(paths, keys, await ensureMembers(paths))
    : [];
  const addresses = { natsUrl: gatewayUrlOf(publicUrl), apiUrl: publicUrl };
  for (const member of members) {
    const { agent, region, dataDirectory } = member;
    await writeJoined(dataDirectory, {
      network,
      agent,
      region,
      ...addresses,
      logVkey: formatVkey(keys.logKey),
    });
    await writeAgentSettings(member, from);
  }

  const names = Object.values(COORDINATOR_SETTINGS).flatMap((group) => Object.keys(group));
  const values: Values = {
    ...keepSettings(names, from),
    DATABASE_URL: to.databaseUrl,
    TM_NETWORK: network,
    TM_PUBLIC_URL: publicUrl,
    TM_NATS_URL: to.natsUrl,
    TM_NATS_ADVERTISE: 'websocket',
    TM_OWN_AGENTS: members
      .map(({ agent, identity }) => `${agent}=${identity.nkeyPublic}`)
      .join(','),
  };
  await writeSettings(join(paths.root, 'coordinator.env'), values);
  const left = names.filter((name) => from.environment[name] && !(name in values));
  if (left.length > 0)
    note(`These settings belong to this machine, and stay here: ${left.join(', ')}.`);
  const port = from.environment['TM_NATS_ADVERTISE'] ?? '';
  if (/^(?:nats|tls):/.test(port))
    note(`Agents that use the broker at ${port} will need TM_NATS_URL=${addresses.natsUrl}.`);
  return members.map(({ dataDirectory }) => dataDirectory);
}

async function copyKeys(from: StackPaths, to: StackPaths): Promise<void> {
  const needed = [
    from.rootFile,
    from.keyringFile,
    from.adminTokenFile,
    from.secretKeyFile,
    from.keysFolder,
  ];
  const optional = [from.agentsFolder, join(from.root, 'tls')].filter((path) => existsSync(path));
  for (const path of [...needed, ...optional]) {
    await cp(path, join(to.root, relative(from.root, path)), {
      recursive: true,
      dereference: true,
    });
  }
}

/** It trusts the server's authorities as an agent that has joined does. The variable would override them. */
async function writeAgentSettings(
  { agent, dataDirectory }: Member,
  from: Installation,
): Promise<void> {
  const authorities = from.environment['NODE_EXTRA_CA_CERTS'] ?? '';
  if (existsSync(authorities))
    await cp(authorities, join(dataDirectory, 'server-ca.pem'), { dereference: true });
  await writeSettings(join(dataDirectory, 'agent.env'), {
    TM_ALLOW_TARGETS:
      agent === OWN_AGENT.agent ? OWN_TARGETS : COMMAND_SETTINGS.up.TM_ALLOW_TARGETS.fallback,
    ...keepSettings(
      Object.values(AGENT_SETTINGS).map(({ name }) => name),
      from,
    ),
    NODE_EXTRA_CA_CERTS: '',
  });
}

function keepSettings(names: readonly string[], { environment }: Installation): Values {
  const kept = names.filter((name) => name in environment && !OF_OLD_MACHINE.test(name));
  return Object.fromEntries(kept.map((name) => [name, environment[name] ?? '']));
}

function writeSettings(file: string, values: Values): Promise<void> {
  const lines = Object.entries(values).map(([name, value]) => `${name}=${quoted(value)}\n`);
  return writeAtomically(file, lines.join(''), 0o600);
}
