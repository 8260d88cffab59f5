import type { Plugin } from 'esbuild';

export const postgresOnNode: Plugin;
export const onlyAgentOfUndici: Plugin;
export const undiciWithoutHttp2: Plugin;
export const plainGuardsOfTypebox: Plugin;
