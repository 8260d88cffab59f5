/** `trustmonitor server install`: keys, certificates, settings and the service. Idempotent. */
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { ApiClient } from '@trustmonitor/cli-base/api/client';
import { readToken } from '@trustmonitor/cli-base/api/locate';
import { INSTALLED_LIFETIME_MS } from '@trustmonitor/supervisor/stack/key-ring';
import { holdCeremony } from '../../evidence/keys/init.ts';
import { rootPassphrase, type PassphraseOptions } from './root-passphrase.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import {
  readDatabaseState,
  writeDatabaseState,
} from '@trustmonitor/supervisor/stack/database-state';
import {
  ensurePrivateFolder,
  readIfExists,
  writeAtomically,
} from '@trustmonitor/cli-base/data-folder/files';
import { ensureMember } from '@trustmonitor/supervisor/stack/members';
import {
  hasOwnAgent,
  OWN_AGENT,
  secondOpinionLine,
} from '@trustmonitor/supervisor/stack/own-agent';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import {
  certificateFiles,
  ensureCertificate,
  hostOf,
} from '@trustmonitor/supervisor/server/certificate';
import { requireServerPlatform } from '@trustmonitor/supervisor/stack/require-platform';
import { writeCommand } from './command-file.ts';
import {
  lastResortFindings,
  votingGroupFindings,
  versionFindings,
} from '@trustmonitor/protocol/diagnosis';
import { printJoinCommands, waitForRegions } from './first-agents.ts';
import { placesOf, type Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import {
  addressOf,
  planOf,
  requireFreePorts,
  type Plan,
  type PlanOptions,
} from '@trustmonitor/supervisor/server/plan';
import { addRelease, currentRelease, switchTo } from '@trustmonitor/supervisor/server/release';
import { requireDatabase } from '@trustmonitor/supervisor/server/require-database';
import { restartServer } from '@trustmonitor/supervisor/server/restart';
import { serviceOf } from '@trustmonitor/supervisor/server/service/choose';
import { writeWithFolder } from '@trustmonitor/supervisor/server/service/service';
import { readSettingsFile, settingsFile } from '@trustmonitor/supervisor/server/settings-file';
import { vouchInBackground } from './vouch.ts';

export interface InstallOptions extends PlanOptions, PassphraseOptions {
  readonly root?: string;
  readonly wait?: boolean;
  readonly emptyDatabase?: boolean;
}

export async function installServer(options: InstallOptions, context: Context): Promise<void> {
  requireServerPlatform();
  const { terminal, settings } = context;
  const places = placesOf(options.root);
  const plan = await planOf(options, settings);
  const isNew = !existsSync(places.settings);
  await (isNew ? requireFreePorts(plan) : requireSameAddress(plan, places));
  const paths = pathsOf(places.data);
  if (options.emptyDatabase !== true) {
    const own = isNew ? plan.databaseUrl : (await readSettingsFile(places)).get('DATABASE_URL');
    await requireDatabase(paths, own || null);
  }

  const needsRoot = isNew && !existsSync(pathsOf(places.data).rootFile);
  const passphrase = needsRoot ? await rootPassphrase(options, terminal) : undefined;

  // The service runs as another user and must be able to read these files.
  process.umask(0o022);
  const service = serviceOf(places, settings);
  const release = (await currentRelease(places)) ?? (await addRelease(places, settings.version));
  if (isNew) await createNetwork(plan, places, passphrase);
  else terminal.say(`Keeping the keys, the data and the settings in ${places.settings}.`);
  const state = options.emptyDatabase === true ? 'new' : await readDatabaseState(paths);
  await writeDatabaseState(paths, state);
  const caveat = await service.install();
  await switchTo(places, release);
  await writeCommand(places, settings.commandName);
  terminal.say(`Installed TrustMonitor ${release}. Starting the server...`);
  const url = new URL(await restartServer(service, places));

  const publicUrl = addressOf(plan.url);
  terminal.say(`The server is ready: ${publicUrl}`);
  if (plan.behindProxy) {
    terminal.say(`Have your proxy pass that to ${url.origin}, with WebSockets (docs/proxies.md).`);
  }
  if (caveat !== null) terminal.say(caveat);
  await printNextSteps(places, context);
  const api = new ApiClient({ url, publicUrl, token: await readToken(paths.adminTokenFile) });
  const invited = await printJoinCommands(plan, api, terminal);
  await vouchInBackground(invited, places, context, passphrase);
  await printRisks(plan.regions, api, context);
  terminal.say(
    `\nFor the highest grade of evidence, add TM_TIMESTAMP_URLS=https://freetsa.org/tsr (or another RFC 3161 authority) to ${places.settings} and restart.`,
  );
  const command = `${places.scope === 'system' ? 'sudo ' : ''}trustmonitor`;
  if ((await api.regions()).length === 1 && hasOwnAgent(paths)) {
    terminal.say(`\n${secondOpinionLine(command)}`);
  }
  terminal.say(`\nSign in to the console: ${await api.signInLink()}`);
  terminal.say(`The link works once. For another: ${command} console`);
  if (options.wait ?? terminal.stdoutIsTerminal) await waitForRegions(invited, plan, api, terminal);
}

async function requireSameAddress({ url }: Plan, places: Places): Promise<void> {
  const installed = (await readSettingsFile(places)).get('TM_PUBLIC_URL') ?? addressOf(url);
  if (installed === addressOf(url)) return;
  throw new TrustMonitorError('config.invalid', `a server for ${installed} is installed here`, {
    where: '--url',
    hint: `move it with \`trustmonitor server rename ${addressOf(url)}\`, or delete it with \`trustmonitor uninstall --purge\``,
  });
}

/** Writes the settings last: they mark the installation as complete. */
async function createNetwork(
  plan: Plan,
  places: Places,
  passphrase: string | undefined,
): Promise<void> {
  const paths = pathsOf(places.data);
  for (const place of [places.data, places.settings])
    await mkdir(dirname(place), { recursive: true });
  if (!existsSync(paths.rootFile)) {
    const { network, regions } = plan;
    await ensurePrivateFolder(places.data);
    await holdCeremony({
      own: regions.length === 0 ? await ensureMember(OWN_AGENT, paths) : undefined,
      dataDirectory: places.data,
      network,
      regions,
      roots: 1,
      threshold: 1,
      passphrase,
      lifetimeMs: INSTALLED_LIFETIME_MS,
    });
  }
  const rootKey = await readIfExists(paths.rootKeyFile);
  if (rootKey !== null) {
    await mkdir(dirname(places.rootKey), { recursive: true, mode: 0o700 });
    // No rename: the two may be on different file systems.
    await writeAtomically(places.rootKey, rootKey, 0o600);
    // With one machine, regions are still to come, and the console needs it to add them.
    if (!hasOwnAgent(paths)) await rm(paths.rootKeyFile);
  }
  await writeAtomically(paths.rootKeyNoteFile, places.rootKey, 0o644);
  const files = certificateFiles(places.data);
  await ensureCertificate(files, hostOf(plan.url));
  await writeWithFolder(
    places.authorities,
    (await readFile(files.authority, 'utf8')) + plan.authorities,
  );
  await writeWithFolder(places.settings, settingsFile(places, plan), 0o600);
}

/** What `doctor` will warn of, once the planned regions have joined. */
async function printRisks(
  planned: readonly { readonly group: string }[],
  api: ApiClient,
  { terminal }: Context,
): Promise<void> {
  const system = await api.system();
  const findings = [
    ...lastResortFindings(system),
    ...versionFindings(system),
    ...votingGroupFindings([...(await api.agents()), ...planned]),
  ];
  for (const { level, name, seen, advice } of findings) {
    if (level !== 'ok') terminal.say(`\nWarning (${name}): ${seen}.\nTo fix it, ${advice}.`);
  }
}

async function printNextSteps(places: Places, { terminal }: Context): Promise<void> {
  const failure = await readIfExists(certificateFiles(places.data).acmeFailure);
  if (failure !== null) {
    terminal.say(`\nNo certificate from ACME yet: ${failure}`);
    terminal.say('The server uses its own and retries every hour. Agents can join; browsers warn.');
  }
  terminal.say('\nSet-up is not finished until the recovery file has left this machine.');
  terminal.say('Get it in the console, or with: trustmonitor recovery download');
  terminal.say(
    `No backup opens without it. TM_BACKUP_TO in ${places.settings} says where they go.`,
  );
  if (!existsSync(places.rootKey)) return;
  terminal.say(`It holds the root key, too. Once it is confirmed, delete ${places.rootKey}`);
  terminal.say('To sign from a laptop, copy that key there first.');
  const { rootKeyFile } = pathsOf(places.data);
  if (existsSync(rootKeyFile))
    terminal.say(`The console adds regions with a copy, until you delete it: ${rootKeyFile}`);
}
