import { join } from 'node:path';

/** Where scripts/judges/main.mjs installs a current release of this program. */
export const currentProgram = (name: 'caddy' | 'go' | 'python3' | 'traefik'): string =>
  join(import.meta.dirname, '../../.cache/conda-current/bin', name);
