/** Warnings about programs that their makers do not support. Pure. */
import type { SystemResource } from '../api/system.ts';
import { isSupportedNats, OLDEST_SUPPORTED_NATS } from '../values/versions.ts';
import { warn, type Finding } from './finding.ts';

/** The last day of security fixes, by major version: postgresql.org/support/versioning. */
const POSTGRES_ENDS: Readonly<Record<string, string>> = {
  15: '2027-11-11',
  16: '2028-11-09',
  17: '2029-11-08',
  18: '2030-11-14',
};

/** The same from github.com/nodejs/Release. */
export const NODE_ENDS: Readonly<Record<string, string>> = {
  20: '2026-04-30',
  21: '2024-06-01',
  22: '2027-04-30',
  23: '2025-06-01',
  24: '2028-04-30',
  25: '2026-06-01',
  26: '2029-04-30',
  27: '2030-04-30',
};

export function versionFindings({ at, broker, coordinator, stored }: SystemResource): Finding[] {
  const ended = (name: string, version: string, ends: typeof NODE_ENDS, advice: string) => {
    const end = ends[Number.parseInt(version, 10)];
    if (end === undefined || at.slice(0, 10) <= end) return [];
    return [warn(`${name} version`, `${version} has had no security fixes since ${end}`, advice)];
  };
  return [
    ...natsFindings(broker.version),
    ...ended(
      'PostgreSQL',
      stored?.database.version ?? '',
      POSTGRES_ENDS,
      'install a newer one, then back up and restore with --replace',
    ),
    ...ended(
      'Node.js',
      coordinator.node,
      NODE_ENDS,
      'run the server on a release in long-term support, which the .deb and the archives bring along',
    ),
  ];
}

function natsFindings(version: string | undefined): Finding[] {
  if (version === undefined || isSupportedNats(version)) return [];
  const seen = `nats-server ${version} lacks security fixes: anyone who reaches its port may be able to crash it`;
  const advice =
    `set TM_NATS_SERVER to a nats-server ${OLDEST_SUPPORTED_NATS} or newer, or let an installed server reach github.com, ` +
    'and restart it; until then, if its port is open, admit only agents to it';
  return [warn('NATS version', seen, advice)];
}
