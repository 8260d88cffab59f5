/** Prerequisites of the flood tests. */
import { spawnSync } from 'node:child_process';
import { whyNoInternet } from '@trustmonitor/testkit/internet';

/** The skip reason as a title suffix; null if they run. */
export function whyNoFloods(): string | null {
  const missing = ['nginx', 'caddy'].find(
    (program) => spawnSync(program, ['-h']).error !== undefined,
  );
  const why = missing === undefined ? whyNoInternet() : `${missing} is not installed`;
  return why === null ? null : ` (${why})`;
}
