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

/** `hidden`: the folder that plugins must not see, as far as the system can hide it. */
export async function createPluginHost(plugins: Plugins, hidden: string): Promise<PluginHost> {
  return {
    plugins,
    isolation: plugins.size === 0 ? null : await findIsolation(hidden),
    inheritedFiles: inheritedFiles(),
    running: new Set(),
  };
}
