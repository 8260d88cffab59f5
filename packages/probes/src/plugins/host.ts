/** The available plugins and isolation, detected once at startup. */
import type { Plugins } from './catalogue.ts';
import { findIsolation, type Isolation } from './isolation.ts';
import { inheritedFiles } from './process-tree.ts';

export interface PluginHost {
  readonly plugins: Plugins;
  /** Null if plugins run without isolation. */
  readonly isolation: Isolation | null;
  /** Number of extra file descriptors that children would inherit. */
  readonly inheritedFiles: number;
  /** Markers of the running programs. */
  readonly running: Set<string>;
}

/** `hidden`: the paths that plugins must not see. Where they cannot be hidden, the host has only the trusted plugins. */
export async function createPluginHost(
  plugins: Plugins,
  hidden: readonly string[],
): Promise<PluginHost> {
  const isolation = plugins.size === 0 ? null : await findIsolation(hidden);
  return {
    plugins: new Map([...plugins].filter(([, { isTrusted }]) => isTrusted || isolation !== null)),
    isolation,
    inheritedFiles: inheritedFiles(),
    running: new Set(),
  };
}
