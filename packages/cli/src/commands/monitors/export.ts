/** `trustmonitor export [ID...]` */
import {
  CHANNEL_KIND,
  CLIENT_KIND,
  DEFAULT_OWNER,
  MAINTENANCE_KIND,
  MONITOR_KIND,
  PERSONAL_CHANNEL_KIND,
  RESOURCE_KINDS,
  ROTATION_KIND,
  ROUTING_KIND,
  SLO_KIND,
  STATUS_PAGE_KIND,
  TrustMonitorError,
  isSelected,
  type ClientResource,
  type MonitorResource,
  type ResourceKind,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { ownerName, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { at } from '@trustmonitor/import/monitors-file';
import { printSecretNames } from '../../platform/monitors-file/secret-names.ts';
import { exportFile, yamlOf, type Exported } from '../../platform/monitors-file/write.ts';
import { plural } from '@trustmonitor/cli-base/output/words';
import { writeOutput } from '../../platform/output/write-output.ts';

const HELP = `
Examples:
  trustmonitor export > trustmonitor.yaml
  trustmonitor export --all -o everything.yaml
  trustmonitor export shop cart --channels -o shop.yaml
  trustmonitor export --owner acme/shop            # only what this owner has applied

A secret is exported as the name of a variable, { secret: "\${SHOP_HTTP_AUTH_TOKEN}" }; the names are listed
on stderr. Set them, or NAME_FILE, to plan or apply the file. With --keep-secrets the file says
instead that the stored value stays: only the server that it came from can apply such a file.
The secrets of channels are always exported in that way.
`;

interface ExportCommandOptions extends ApiDataOptions {
  readonly owner?: string;
  readonly channels?: boolean;
  readonly maintenance?: boolean;
  readonly statusPages?: boolean;
  readonly all?: boolean;
  readonly keepSecrets?: boolean;
  readonly output?: string;
}

export function command(context: Context): Command {
  return withApiData(new Command('export'))
    .argument('[monitors...]', 'their ids or names (all of them)')
    .option('--owner <name>', 'only what this owner has applied', ownerName)
    .option('--channels', 'include channels, with their URLs, and the routing')
    .option('--maintenance', 'include current and future maintenance windows')
    .option('--status-pages', 'include status pages, without their passwords')
    .option('--all', 'include every section of a monitors file')
    .option('--keep-secrets', 'refer to the stored secrets instead of variables')
    .option('-o, --output <file>', 'write to a file')
    .addHelpText('after', HELP)
    .action(async (ids: readonly string[], options: ExportCommandOptions) => {
      const api = await connectApi(options, context.settings);
      const monitors = chosen(await api.monitors(), ids, options.owner);
      const shown = new Map<ResourceKind, readonly unknown[]>([[MONITOR_KIND, monitors]]);
      for (const kind of kindsOf(ids, options)) shown.set(kind, await list(api, kind, options));
      await addClients(api, shown, options);
      const keepOwners = options.all === true && options.owner === undefined && hasOwners(shown);
      const exported = exportFile(shown, {
        keepOwners,
        owner: options.owner ?? null,
        keepsSecrets: options.keepSecrets === true,
      });
      const { document } = exported;
      const text = options.json === true ? JSON.stringify(document, null, 2) : yamlOf(document);
      await writeOutput(options.output, Buffer.from(`${text.trimEnd()}\n`), context);
      printNextSteps(exported, monitors, options, context);
    });
}

/** The sections to export beside the monitors. */
function kindsOf(ids: readonly string[], options: ExportCommandOptions): ResourceKind[] {
  if (options.all === true) return RESOURCE_KINDS.filter((kind) => kind !== MONITOR_KIND);
  return [
    ...(options.channels === true ? [CHANNEL_KIND, ROTATION_KIND, ROUTING_KIND] : []),
    ...(options.maintenance === true ? [MAINTENANCE_KIND] : []),
    ...(options.statusPages === true ? [STATUS_PAGE_KIND] : []),
    ...(ids.length === 0 ? [SLO_KIND] : []),
  ];
}

/**
 * Adds the clients that the file names, so that another server can apply it. A monitor does not repeat the client of its
 * group, so that an edit of the group moves it.
 */
async function addClients(
  api: ApiClient,
  shown: Map<ResourceKind, readonly unknown[]>,
  { owner }: ExportCommandOptions,
): Promise<void> {
  const findClient = (one: unknown) => at(one, ['client']) ?? at(one, ['spec', 'client']);
  if ([...shown.values()].flat().every((one) => findClient(one) === undefined)) return;
  const clients = (await api.section(CLIENT_KIND)) as ClientResource[];
  const selectors = new Map(clients.map(({ id, selector }) => [id, selector]));
  const monitors = (shown.get(MONITOR_KIND) as MonitorResource[]).map((monitor) => {
    const { client, ...rest } = monitor;
    const selector = selectors.get(client ?? '');
    return selector !== undefined && isSelected(rest, selector) ? rest : monitor;
  });
  shown.set(MONITOR_KIND, monitors);
  const named = new Set([...shown.values()].flat().map(findClient));
  const needed = clients.filter(
    (one) => named.has(one.id) && [null, owner ?? DEFAULT_OWNER].includes(one.owner),
  );
  shown.set(CLIENT_KIND, [
    ...new Map(
      [...needed, ...((shown.get(CLIENT_KIND) ?? []) as ClientResource[])].map((one) => [
        one.id,
        one,
      ]),
    ).values(),
  ]);
}

/** With `--owner`, shared resources are still all listed, since the owner's monitors may name any. */
async function list(
  api: ApiClient,
  kind: ResourceKind,
  { owner }: ExportCommandOptions,
): Promise<unknown[]> {
  if (owner === undefined || kind.ownership !== 'exclusive') return api.section(kind);
  // A list either shows the owner, or filters by it.
  if (at(kind.shown, ['properties', 'owner']) === undefined) return api.section(kind, { owner });
  return (await api.section(kind)).filter((one) => at(one, ['owner']) === owner);
}

/** Whether an apply without a name would be refused. */
function hasOwners(shown: ReadonlyMap<ResourceKind, readonly unknown[]>): boolean {
  const owners = [...shown.values()].flat().map((one) => at(one, ['owner']) ?? DEFAULT_OWNER);
  return owners.some((owner) => owner !== DEFAULT_OWNER);
}

/** Throws `not_found` for an unknown id. */
function chosen(
  all: readonly MonitorResource[],
  ids: readonly string[],
  owner: string | undefined,
): MonitorResource[] {
  const owned = all.filter((monitor) => owner === undefined || monitor.owner === owner);
  const missing = ids.find((id) => !owned.some((monitor) => monitor.id === id));
  if (missing !== undefined) {
    const whose = owner === undefined ? '' : ` of the owner ${owner}`;
    throw new TrustMonitorError('not_found', `there is no monitor ${missing}${whose}`);
  }
  return ids.length === 0 ? owned : owned.filter(({ id }) => ids.includes(id));
}

function printNextSteps(
  { secrets, document }: Exported,
  monitors: readonly MonitorResource[],
  options: ExportCommandOptions,
  { terminal }: Context,
): void {
  terminal.say(`Exported ${plural(monitors.length, 'monitor')}.`);
  printSecretNames('Set these', secrets, terminal);
  const channels = [document['channels'] ?? []].flat();
  const pages = [document['statusPages'] ?? []].flat();
  if (pages.some((page) => at(page, ['linkKey']) !== undefined)) {
    terminal.say(
      'Anyone who knows the linkKey of an unlisted page can open it: keep the file private.',
    );
  }
  if (channels.length > 0 || PERSONAL_CHANNEL_KIND.section in document) {
    terminal.say(
      'Secrets of channels are references (secretRef): replace them for another server.',
    );
  }
  const owners = [...new Set(monitors.flatMap(({ owner }) => owner ?? []))];
  if (options.owner !== undefined || owners.length === 0) return;
  const hint =
    'keepOwners' in document
      ? 'the file says keepOwners, so applying it leaves them theirs'
      : 'apply the file under that name, or with --take-over';
  terminal.say(`Some monitors belong to ${owners.join(', ')}: ${hint}.`);
}
