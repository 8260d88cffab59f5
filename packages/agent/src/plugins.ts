/** The operator's list of programs for `type: plugin`: read when the agent starts. */
import { constants, readFileSync, statSync } from 'node:fs';
import { access, stat } from 'node:fs/promises';
import {
  createPluginHost,
  readPlugins,
  type Plugin,
  type PluginHost,
  type Plugins,
} from '@trustmonitor/probes';
import {
  CONTAINER_SOCKET_PLUGIN,
  decodeText,
  isTrustMonitorError,
  parseNamingSlips,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { parse } from 'yaml';
import { messageOf } from './errors.ts';
import { MAX_SETTINGS_BYTES, TOO_LARGE } from './settings-size.ts';

const WRITABLE_BY_ALL = 0o002;

/** Reads YAML or JSON. Throws an `Error` with the problem and its location. */
export function readPluginsFile(path: string): Plugins {
  try {
    const { mode, size } = statSync(path);
    if (size > MAX_SETTINGS_BYTES) throw new Error(TOO_LARGE);
    if ((mode & WRITABLE_BY_ALL) !== 0) {
      throw new Error('it is world-writable: chmod o-w');
    }
    return readPlugins(parseNamingSlips(decodeText(readFileSync(path), path), parse));
  } catch (error) {
    const [field] = isTrustMonitorError(error) ? error.fields : [];
    const detail = field === undefined ? messageOf(error) : `${field.pointer} ${field.detail}`;
    throw new Error(`names ${path}: ${detail}`, { cause: error });
  }
}

interface PluginSettings {
  readonly plugins: Plugins;
  readonly dataDirectory: string;
  readonly hiddenFromPlugins?: readonly string[];
}

const NOT_ISOLATED =
  'without user namespaces it could read the agent’s keys: allow them, or mark it `trusted: true` (docs/plugins.md)';

/** A host for the plugins that can run here; other regions run the rest. */
export async function findPlugins(
  { plugins: listed, dataDirectory, hiddenFromPlugins = [] }: PluginSettings,
  log: Logger,
): Promise<PluginHost> {
  const found = new Map<string, Plugin>();
  for (const [name, plugin] of listed) {
    const reason = await whyNotRun(plugin);
    if (reason === null) found.set(name, plugin);
    else log.warn({ plugin: name, program: plugin.program, reason }, 'a plugin cannot be run here');
  }
  // The user's service manager listens there, and would run a command outside the namespaces.
  const runtime = `/run/user/${process.getuid?.() ?? 0}`;
  const host = await createPluginHost(found, [dataDirectory, ...hiddenFromPlugins, runtime]);
  for (const { name: plugin, program } of found.values()) {
    if (!host.plugins.has(plugin))
      log.warn({ plugin, program, reason: NOT_ISOLATED }, 'a plugin cannot be run here');
  }
  if (host.plugins.size > 0) {
    const how =
      host.isolation === null ? 'they can read what the agent can' : 'isolated in namespaces';
    log.info(
      { plugins: [...host.plugins.keys()] },
      `plugins can be run, ${how}: see docs/plugins.md`,
    );
  }
  return host;
}

/** What the agent announces as installed. */
export function listPlugins(
  { plugins }: PluginHost,
  { containerSockets }: { readonly containerSockets: readonly string[] },
): string[] {
  return [...plugins.keys(), ...(containerSockets.length > 0 ? [CONTAINER_SOCKET_PLUGIN] : [])];
}

async function whyNotRun({ program }: Plugin): Promise<string | null> {
  try {
    await access(program, constants.X_OK);
    const { mode } = await stat(program);
    return (mode & WRITABLE_BY_ALL) === 0 ? null : 'it is world-writable: chmod o-w';
  } catch (error) {
    return messageOf(error);
  }
}
